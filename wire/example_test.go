package wire_test

import (
	"fmt"

	"github.com/kscope/kscope/wire"
)

func Example() {
	b := wire.AppendVarint(nil, -128)
	v, n := wire.ReadVarint(b, 0)
	fmt.Printf("%x %d %d\n", b, v, n)
	// Output: ff01 -128 2
}
