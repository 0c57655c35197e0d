// The test client for Sarama. README.md describes the commands.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/Shopify/sarama"
)

var servers = strings.Split(os.Args[1], ",")

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func number(text string) int {
	value, err := strconv.Atoi(text)
	check(err)
	return value
}

func settings() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	// Without a retention time, Sarama 1.22 sends OffsetCommit v1, which Kafka 4 has removed.
	config.Consumer.Offsets.Retention = 24 * time.Hour
	config.Admin.Timeout = 30 * time.Second
	return config
}

func produce(topic string, codec string, first int, count int) {
	config := settings()
	config.Producer.Compression = map[string]sarama.CompressionCodec{
		"gzip": sarama.CompressionGZIP, "snappy": sarama.CompressionSnappy, "lz4": sarama.CompressionLZ4}[codec]
	producer, err := sarama.NewSyncProducer(servers, config)
	check(err)
	var messages []*sarama.ProducerMessage
	for n := first; n < first+count; n++ {
		messages = append(messages, &sarama.ProducerMessage{
			Topic:   topic,
			Key:     sarama.StringEncoder(fmt.Sprintf("key-%d", n)),
			Value:   sarama.StringEncoder(strings.Repeat(fmt.Sprintf("value-%d.", n), 200)),
			Headers: []sarama.RecordHeader{{Key: []byte("codec"), Value: []byte(codec)}}})
	}
	check(producer.SendMessages(messages))
	check(producer.Close())
}

// printer prints the records of all claimed partitions, and calls stop after the last expected record.
type printer struct {
	sync.Mutex
	remaining int
	stop      func()
}

func (*printer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*printer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (p *printer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		p.Lock()
		fmt.Printf("%d %d %s %s=%s %s\n", m.Partition, m.Offset, m.Key, m.Headers[0].Key, m.Headers[0].Value, m.Value)
		session.MarkMessage(m, "")
		if p.remaining--; p.remaining == 0 {
			p.stop()
		}
		p.Unlock()
	}
	return nil
}

func consume(topic string, groupID string, count int) {
	group, err := sarama.NewConsumerGroup(servers, groupID, settings())
	check(err)
	running, stop := context.WithCancel(context.Background())
	handler := &printer{remaining: count, stop: stop}
	for running.Err() == nil {
		check(group.Consume(running, []string{topic}, handler))
	}
	check(group.Close())
}

func administer(words []string) {
	admin, err := sarama.NewClusterAdmin(servers, settings())
	check(err)
	switch words[0] {
	case "create":
		detail := sarama.TopicDetail{NumPartitions: int32(number(words[2])), ReplicationFactor: 1}
		check(admin.CreateTopic(words[1], &detail, false))
	case "partitions":
		topics, err := admin.DescribeTopics(words[1:])
		check(err)
		fmt.Println(len(topics[0].Partitions))
	case "alter":
		check(admin.AlterConfig(sarama.TopicResource, words[1], map[string]*string{words[2]: &words[3]}, false))
	case "groups":
		groups, err := admin.ListConsumerGroups()
		check(err)
		for name := range groups {
			fmt.Println(name)
		}
	case "delete":
		check(admin.DeleteTopic(words[1]))
	default:
		log.Fatalf("unknown command %s", words[0])
	}
	check(admin.Close())
}

func main() {
	sarama.Logger = log.Default()
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch words := strings.Fields(input.Text()); words[0] {
		case "produce":
			produce(words[1], words[2], number(words[3]), number(words[4]))
		case "consume":
			consume(words[1], words[2], number(words[3]))
		default:
			administer(words)
		}
		fmt.Println("done")
	}
}
