// A go-libp2p peer for the interop tests. It listens on loopback and joins the gossip topic in its
// first argument. Its first output line is its address. It reads the commands "dial ADDRESS" and
// "publish BYTES" from stdin, and responds to each with "done". Each received message is printed as
// "message AUTHOR BYTES".
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"github.com/libp2p/go-libp2p"
	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
)

func main() {
	node, err := libp2p.New(libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"))
	must(err)
	gossip, err := pubsub.NewGossipSub(context.Background(), node)
	must(err)
	topic, err := gossip.Join(os.Args[1])
	must(err)
	heard, err := topic.Subscribe()
	must(err)
	go tell(node, heard)
	fmt.Printf("%s/p2p/%s\n", node.Addrs()[0], node.ID())
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		command, argument, _ := strings.Cut(lines.Text(), " ")
		must(run(node, topic, command, argument))
		fmt.Println("done")
	}
}

func tell(node host.Host, heard *pubsub.Subscription) {
	for {
		message, err := heard.Next(context.Background())
		must(err)
		if message.GetFrom() != node.ID() {
			fmt.Println("message", message.GetFrom(), len(message.Data))
		}
	}
}

func run(node host.Host, topic *pubsub.Topic, command, argument string) error {
	if command == "dial" {
		address, err := peer.AddrInfoFromString(argument)
		if err != nil {
			return err
		}
		return node.Connect(context.Background(), *address)
	}
	size, err := strconv.Atoi(argument)
	if err != nil {
		return err
	}
	return topic.Publish(context.Background(), make([]byte, size))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
