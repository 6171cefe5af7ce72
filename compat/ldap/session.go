// Command session logs in with minio-go, and prints the temporary credentials as JSON.
package main

import (
	"encoding/json"
	"log"
	"os"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

func main() {
	endpoint, name, password := os.Args[1], os.Args[2], os.Args[3]
	identity, err := credentials.NewLDAPIdentity(endpoint, name, password)
	if err != nil {
		log.Fatal(err)
	}
	session, err := identity.GetWithContext(nil)
	if err != nil {
		log.Fatal(err)
	}
	if err := json.NewEncoder(os.Stdout).Encode([]string{session.AccessKeyID, session.SecretAccessKey, session.SessionToken}); err != nil {
		log.Fatal(err)
	}
}
