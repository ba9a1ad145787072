// The watchers beside writes, and the phase replay.

package main

import (
	"context"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/mvcc/mvccpb"
)

// watch returns when it has seen as many events as there are objects.
func watch(ctx context.Context, from int64) {
	seen := 0
	answers := connect().Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithPrevKV(), clientv3.WithRev(from))
	for answer := range answers {
		mustBeAnswered(answer.Err())
		if seen += len(answer.Events); seen >= *objects {
			return
		}
	}
	stderr.Fatalf("a watch ended after %d events", seen)
}

// replay starts one phase before the update of an object, so that enough events follow whenever its turn was.
func replay(ctx context.Context, object *mvccpb.KeyValue) {
	if object.Version < 2 {
		stderr.Fatal("there is no history: run -phase update first")
	}
	watch(ctx, object.ModRevision-int64(*objects))
}
