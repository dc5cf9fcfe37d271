package site_test

import (
	"fmt"
	"net/http/httptest"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/site"
)

func Example() {
	s, err := site.New(message.New(catalog.Builtin(), ""), site.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}
	w := httptest.NewRecorder()
	s.ServeHTTP(w, httptest.NewRequest("GET", "/BeginQuorumEpoch/1/", nil))
	fmt.Println(w.Code, strings.Contains(w.Body.String(), `data-message="BeginQuorumEpochRequest" data-version="1"`))
	// Output: 200 true
}
