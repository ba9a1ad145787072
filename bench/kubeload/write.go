// The phases create and update.

package main

import (
	"context"
	"math/rand"

	"go.etcd.io/etcd/clientv3"
)

const (
	watchers    = 3
	randomBytes = 64 // at the start of a value; the rest is zeros
	// Kubernetes marks Protocol Buffers with the first four bytes. The fifth keeps the value from being valid UTF-8.
	valueStart = "k8s\x00\xff"
)

// write takes each object from this version to the next. It returns when all watchers have seen that.
func write(ctx context.Context, client *clientv3.Client, revision int64, version int) {
	together(watchers+*callers, func(i int) {
		if i < watchers {
			watch(ctx, revision+1)
		} else {
			writeShare(ctx, client, i-watchers, version)
		}
	})
}

func writeShare(ctx context.Context, client *clientv3.Client, caller, version int) {
	value, random := make([]byte, *size), rand.New(rand.NewSource(int64(caller+1000*version)))
	for i := caller; i < *objects; i += *callers {
		random.Read(value[:randomBytes])
		copy(value, valueStart)
		name := key(i)
		answer, err := client.Txn(ctx).If(clientv3.Compare(clientv3.Version(name), "=", version)).
			Then(clientv3.OpPut(name, string(value))).Else(clientv3.OpGet(name)).Commit()
		must(err)
		if !answer.Succeeded {
			stderr.Fatalf("%s is not at version %d", name, version)
		}
	}
}
