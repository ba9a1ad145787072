// The phase list.

package main

import (
	"context"
	"sort"
	"time"

	"go.etcd.io/etcd/clientv3"
)

const (
	listers     = 4
	putInterval = 2 * time.Millisecond
)

func listAll(ctx context.Context, client *clientv3.Client, revision int64) {
	end := clientv3.WithRange(clientv3.GetPrefixRangeEnd(prefix))
	for from, left := prefix, int64(*objects); left > 0; {
		answer, err := client.Get(ctx, from, end, clientv3.WithLimit(*page), clientv3.WithRev(revision))
		mustBeAnswered(err)
		wanted := *page
		if left < wanted {
			wanted = left
		}
		if answer.Count != left || int64(len(answer.Kvs)) != wanted {
			stderr.Fatalf("a page has %d of %d objects instead of %d of %d", len(answer.Kvs), answer.Count, wanted, left)
		}
		for _, object := range answer.Kvs {
			if string(object.Key) < from || len(object.Value) != *size {
				stderr.Fatalf("%s is out of order, or has the wrong size: %d bytes", object.Key, len(object.Value))
			}
			from = string(object.Key) + "\x00"
		}
		left -= wanted
	}
}

// listBesidePuts returns the milliseconds of the puts in ascending order. There is at least one.
func listBesidePuts(ctx context.Context, client *clientv3.Client, revision int64) []float64 {
	done := make(chan struct{})
	go func() {
		together(listers, func(int) { listAll(ctx, connect(), revision) })
		close(done)
	}()
	var took []float64
	for {
		began := time.Now()
		_, err := client.Put(ctx, "/registry/leases/node", "renewed")
		must(err)
		took = append(took, time.Since(began).Seconds()*1000)
		select {
		case <-done:
			sort.Float64s(took)
			return took
		case <-time.After(putInterval):
		}
	}
}
