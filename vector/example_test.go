package vector_test

import (
	"fmt"
	"os"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
	"github.com/kscope/kscope/vector"
)

func Example() {
	c := vector.New(message.New(catalog.Builtin(), ""))
	in := strings.NewReader(`{"id":1,"message":"HeartbeatResponse","version":0,"hex":"0019"}
{"id":2,"message":"HeartbeatResponse","hex":"0019"}
`)
	bad, err := vector.Stream(os.Stdout, in, c.Decode)
	fmt.Println(bad, err)
	// Output:
	// {"id":1,"message":"HeartbeatResponse","version":0,"hex":"0019","json":{"errorCode":25}}
	// {"id":2,"message":"HeartbeatResponse","hex":"0019","error":{"offset":0,"path":"","expected":"version","found":"a line without it"}}
	// 1 <nil>
}

func ExampleAppendError() {
	err := &tape.Error{Offset: 2, Path: "Name", Expected: "4 bytes", Found: "1"}
	fmt.Printf("%s|%s\n", vector.AppendError(nil, err), vector.AppendError(nil, nil))
	// Output: {"error":{"offset":2,"path":"Name","expected":"4 bytes","found":"1"}}|
}
