package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"qianma/services/client"
)

// A laboratory reports a result, and keeps it until both carriers hold it.
func Example() {
	c, err := client.Open("endpoints.json")
	if err != nil {
		log.Fatal(err)
	}
	c.Pass = client.Device("/etc/lis/qianma") // written by: qianma access enrol CODE --out DIR

	ctx, now := context.Background(), time.Now()
	upload, err := c.Report(ctx, client.Result{Tube: "T0001", Site: "520103-01", Lab: "lab-1", Outcome: "negative", TestedAt: now, ReportedAt: now})
	if err != nil {
		log.Fatal(err)
	}
	receipt, err := upload.Wait(ctx)
	if err != nil {
		log.Fatal(err)
	}
	for _, row := range receipt.Rows {
		fmt.Printf("row %d is %s: %s; %s\n", row.Row, row.Status, row.Message, row.Fix)
	}
}

// A booth goes on while a carrier is away, and waits for the second copy beside its work.
func ExampleClient_Register() {
	c := &client.Client{Prefer: "unicom", Pass: client.PassFile("pass"), Endpoints: client.Endpoints{
		"unicom": {"nucleic": {"https://unicom.tests.example"}},
		"mobile": {"nucleic": {"https://mobile.tests.example"}},
	}}
	swab := client.Registration{
		Tube: "T0001", Pool: 10, Site: "gy-001", SampledAt: time.Now(),
		Document: client.Document{Kind: "resident", Number: "11010519491231002X"},
	}
	upload, err := c.Register(context.Background(), swab)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("rejected:", upload.Receipt().Rejected)
	go func() {
		if _, err := upload.Wait(context.Background()); err == nil {
			fmt.Println("the booth's own copy may go")
		}
	}()
}

// Any route of /openapi.yaml is reached with Do.
func ExampleClient_Do() {
	c, err := client.Open("endpoints.json")
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	res, err := c.Do(ctx, client.Request{Subsystem: "nucleic", Path: "/v1/tubes/T0001"})
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		log.Fatalf("%s: %s", refusal.Code, refusal.Fix)
	} else if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%s says %s", res.Carrier, res.Body)
}
