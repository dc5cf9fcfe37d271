package message_test

import (
	"encoding/hex"
	"fmt"
	"log"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
)

// Replace the host in a FindCoordinator response, as a proxy does.
func Example_edit() {
	frame, err := hex.DecodeString("0000001700000007" + "0000" + "00000001" + "00076b61666b612d31" + "00002384")
	if err != nil {
		log.Print(err)
		return
	}
	edited, err := setHost(message.New(catalog.Builtin(), ""), frame)
	fmt.Printf("%x %v\n", edited, err)
	// Output:
	// 0000001500000007000000000001000570726f787900002384 <nil>
}

func setHost(codec *message.Codec, frame []byte) ([]byte, error) {
	var t tape.Tape
	request := message.RequestHead{APIKey: 10, Version: 0}
	if _, err := codec.ReadResponse(&t, frame, message.Frame, request, nil); err != nil {
		return nil, err
	}
	if err := t.Check(); err != nil {
		return nil, err
	}
	host, err := tape.Field[tape.Value](t.Body(), "Host")
	if err != nil {
		return nil, err
	}
	ref, _ := host.Ref() // only a tagged field can be without bytes
	return jsonform.Set(nil, &t, ref, []byte(`"proxy"`), codec.Records)
}

// Replace the hosts of all brokers in a Metadata response.
func Example_editSeveral() {
	frame, err := hex.DecodeString("00000022" + "00000007" + "00000002" + "00000001" + "000161" + "00002384" + "00000002" + "000162" + "00002384" + "00000000")
	if err != nil {
		log.Print(err)
		return
	}
	edited, err := setHosts(message.New(catalog.Builtin(), ""), frame)
	fmt.Printf("%x %v\n", edited, err)
	// Output:
	// 0000002a000000070000000200000001000570726f78790000238400000002000570726f78790000238400000000 <nil>
}

func setHosts(codec *message.Codec, frame []byte) ([]byte, error) {
	var t tape.Tape
	request := message.RequestHead{APIKey: 3, Version: 0}
	if _, err := codec.ReadResponse(&t, frame, message.Frame, request, nil); err != nil {
		return nil, err
	}
	brokers, err := tape.Field[[]tape.Value](t.Body(), "Brokers")
	if err != nil {
		return nil, err
	}
	var edits []jsonform.Edit
	for _, broker := range brokers {
		ref, _ := broker.Get("Host").Ref()
		edits = append(edits, jsonform.Edit{Ref: ref, JSON: []byte(`"proxy"`)})
	}
	return jsonform.SetAll(nil, &t, edits, codec.Records)
}
