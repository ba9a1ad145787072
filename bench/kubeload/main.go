// kubeload sends the store traffic of a large Kubernetes cluster with etcd's own client. Loopback only.
//
//	GO111MODULE=off GOPATH=/usr/share/gocode go build
//	./kubeload -endpoint 127.0.0.1:2379 -phase create -objects 50000 -bytes 4096
//
// The phases, in the order in which they run on one cluster:
//
//	create   conditional creates beside three watchers with prev_kv, as three API servers keep them
//	update   conditional updates of the same objects, beside the same watchers
//	list     four callers list all objects in pages, while another measures the latency of small puts
//	replay   a new watcher catches up on as many old events as there are objects
//
// It prints its figures as name=value. The exit code is 3 if the store refuses a page or a watch, and 1 after a
// wrong answer or any other error.
package main

import (
	"context"
	"flag"
	"fmt"
	"net/netip"
	"time"
)

const phaseTimeout = 5 * time.Minute

var (
	endpoint = flag.String("endpoint", "127.0.0.1:2379", "a node, on loopback")
	phase    = flag.String("phase", "create", "create, update, list or replay")
	objects  = flag.Int("objects", 50000, "number of objects")
	size     = flag.Int("bytes", 4096, "size of an object")
	page     = flag.Int64("page", 500, "objects in a page of a list")
	callers  = flag.Int("callers", 64, "concurrent writers")
)

func checkFlags() {
	if address, err := netip.ParseAddrPort(*endpoint); err != nil || !address.Addr().IsLoopback() {
		stderr.Fatal("-endpoint must be a loopback address with a port")
	}
	if *objects < 1 || *page < 1 || *callers < 1 || *size < randomBytes {
		stderr.Fatalf("-objects, -page and -callers must be at least 1, and -bytes at least %d", randomBytes)
	}
}

func main() {
	flag.Parse()
	checkFlags()
	ctx, cancel := context.WithTimeout(context.Background(), phaseTimeout)
	defer cancel()
	client := connect()
	first, err := client.Get(ctx, key(0))
	must(err)
	if *phase != "create" && len(first.Kvs) == 0 {
		stderr.Fatal("there are no objects: run -phase create first")
	}
	began, revision := time.Now(), first.Header.Revision
	switch *phase {
	case "create":
		write(ctx, client, revision, 0)
	case "update":
		write(ctx, client, revision, 1)
	case "list":
		took := listBesidePuts(ctx, client, revision)
		fmt.Printf("put_p50_ms=%.1f put_p99_ms=%.1f ", took[len(took)/2], took[len(took)*99/100])
	case "replay":
		replay(ctx, first.Kvs[0])
	default:
		stderr.Fatalf("unknown phase %q", *phase)
	}
	fmt.Printf("seconds=%.3f\n", time.Since(began).Seconds())
}
