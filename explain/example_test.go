package explain_test

import (
	"encoding/hex"
	"fmt"
	"os"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/explain"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/view"
)

func Example() {
	x := explain.New(message.New(catalog.Builtin(), ""))
	data, _ := hex.DecodeString("0000001e0003000100000001000573746f7265000000010009736869706d656e74")
	r, err := x.Read(data, explain.As{}, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(r.Spec, r.Unit, r.Damaged)
	fmt.Println(r.Tape.Err)
	if err := view.Caret(os.Stdout, &view.Doc{Tape: r.Tape}); err != nil {
		fmt.Println(err)
	}
	// Output:
	// MetadataRequest@1 frame true
	// offset 0x0017: Topics[0].Name: expected 9 bytes of string, found 8 bytes left
	// 0000  00 00 00 1e 00 03 00 01 00 00 00 01 00 05 73 74  |..............st|
	// 0010  6f 72 65 00 00 00 01 00 09 73 68 69 70 6d 65 6e  |ore......shipmen|
	//                            ^^ ^^
	// 0020  74                                               |t|
}
