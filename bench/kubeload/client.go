// What all phases use: connections, keys, and the ways to fail.

package main

import (
	"fmt"
	"log"
	"os"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
)

const (
	prefix      = "/registry/pods/"
	namespaces  = 200
	exitRefused = 3
)

// The packages of etcd take over the standard logger.
var stderr = log.New(os.Stderr, "", 0)

func key(number int) string {
	return fmt.Sprintf("%sns-%03d/pod-%07d", prefix, number%namespaces, number)
}

func connect() *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{*endpoint}, DialTimeout: 5 * time.Second})
	must(err)
	return client
}

func must(err error) {
	if err != nil {
		stderr.Fatal(err)
	}
}

// mustBeAnswered has an exit code of its own, because a refusal is a result of the benchmark.
func mustBeAnswered(err error) {
	if err != nil {
		stderr.Print(err)
		os.Exit(exitRefused)
	}
}

// together calls work with 0 to count-1 at once, and waits for all.
func together(count int, work func(int)) {
	var group sync.WaitGroup
	group.Add(count)
	for i := 0; i < count; i++ {
		go func(i int) {
			defer group.Done()
			work(i)
		}(i)
	}
	group.Wait()
}
