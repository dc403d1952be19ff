package backup

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

// Goal: a store without ListObjectsV2 is listed whole, whether it refuses the call or ignores its parameters.
func TestABucketThatPagesByMarker(t *testing.T) {
	for _, refuses := range []bool{false, true} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			const page = "<ListBucketResult><IsTruncated>%t</IsTruncated><NextMarker>%s</NextMarker><Contents><Key>%[2]s</Key><Size>1</Size></Contents></ListBucketResult>"
			switch q := r.URL.Query(); {
			case refuses && q.Has("list-type"):
				http.Error(w, "<Error><Code>NotImplemented</Code></Error>", http.StatusNotImplemented)
			case q.Get("marker") == "":
				fmt.Fprintf(w, page, true, tombstoneFile)
			default:
				fmt.Fprintf(w, page, false, "b")
			}
		}))
		defer server.Close()
		t.Setenv(endpointVar, server.URL)
		t.Setenv("AWS_ACCESS_KEY_ID", "invented")
		t.Setenv("AWS_SECRET_ACCESS_KEY", "invented")
		f, err := openFolder(t.Context(), "s3://safe")
		if err != nil {
			t.Fatal(err)
		}
		if files, err := f.List(""); err != nil || len(files) != 2 {
			t.Errorf("refuses V2 %t: %v, %v", refuses, files, err)
		}
		if found, err := f.hasForeign(); err != nil || !found {
			t.Errorf("refuses V2 %t: the foreign file on the second page: found %t, %v", refuses, found, err)
		}
	}
}
