// Serves govmomi's vSphere simulator on the loopback interface, prints its address, and ends with its standard input.
//
// usage: simulator vcenter|esxi|DIRECTORY USER PASSWORD
//
// Both models have one host and no VMs. DIRECTORY is a recording made with `govc object.save`.
package main

import (
	"fmt"
	"io"
	"log"
	"net/url"
	"os"

	"github.com/vmware/govmomi/simulator"
	_ "github.com/vmware/govmomi/vapi/simulator"
)

func main() {
	model := simulator.ESX()
	create := model.Create
	switch os.Args[1] {
	case "esxi":
	case "vcenter":
		model = simulator.VPX()
		model.Host, model.ClusterHost, model.Pool = 0, 1, 1
		create = model.Create
	default:
		create = func() error { return model.Load(os.Args[1]) }
	}
	model.Machine = 0
	defer model.Remove()
	if err := create(); err != nil {
		log.Fatal(err)
	}

	model.Service.RegisterEndpoints = true
	model.Service.Listen = &url.URL{Host: "127.0.0.1:0", User: url.UserPassword(os.Args[2], os.Args[3])}
	fmt.Println(model.Service.NewServer().URL.Host)
	io.Copy(io.Discard, os.Stdin)
}
