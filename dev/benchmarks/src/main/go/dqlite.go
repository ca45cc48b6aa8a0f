// The member and client processes of dqlite. Cluster.java describes their arguments and requests, and Bank.java runs
// the same SQL on Pando.
package main

import (
	"bufio"
	"context"
	"database/sql"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/canonical/go-dqlite"
	"github.com/canonical/go-dqlite/client"
	"github.com/canonical/go-dqlite/driver"
)

const (
	accountCount       = 1_000_000
	accountsPerCommand = 50_000
	openingBalance     = 1_000
	queriedNotes       = 1_000
)

var noteText = strings.Repeat("x", 100)

func main() {
	if os.Args[1] == "member" {
		serve(os.Args[2], os.Args[3], os.Args[4], os.Args[5])
		return
	}
	b := connect(os.Args[2])
	fmt.Println("ready")
	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		fmt.Println(b.handle(requests.Text()))
	}
}

func exitOn(err error) {
	if err != nil {
		log.Fatal("dqlite: ", err)
	}
}

func serve(directory, listen, advertise, first string) {
	id := dqlite.GenerateID(advertise)
	if listen == first {
		id = dqlite.BootstrapID
	}
	node, err := dqlite.New(id, advertise, directory, dqlite.WithBindAddress(listen))
	exitOn(err)
	exitOn(node.Start())
	if listen != first {
		leader, err := client.New(context.Background(), first)
		exitOn(err)
		exitOn(leader.Add(context.Background(), client.NodeInfo{ID: id, Address: advertise, Role: client.Voter}))
	}
	fmt.Println("ready")
	_, err = io.ReadAll(os.Stdin)
	exitOn(err)
}

type bank struct {
	// dqlite has one write transaction at a time. Sharing one connection is faster than retrying a locked database.
	writer   *sql.DB
	readers  *sql.DB
	notes    atomic.Int64
	accounts int64
}

// connect always dials the first member's own port, because its advertised address may be a delaying proxy.
func connect(first string) *bank {
	nodes := client.NewInmemNodeStore()
	exitOn(nodes.Set(context.Background(), []client.NodeInfo{{Address: first}}))
	direct, err := driver.New(nodes, driver.WithDialFunc(func(ctx context.Context, _ string) (net.Conn, error) {
		return client.DefaultDialFunc(ctx, first)
	}))
	exitOn(err)
	connector, err := direct.OpenConnector("bank")
	exitOn(err)
	b := &bank{writer: sql.OpenDB(connector), readers: sql.OpenDB(connector)}
	b.writer.SetMaxOpenConns(1)
	b.write("CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT)")
	b.write("CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER)")
	return b
}

func (b *bank) handle(request string) float64 {
	if request == "check" {
		b.requireResult(b.notes.Load(), "SELECT count(*) FROM notes")
		b.requireResult(b.accounts*openingBalance, "SELECT coalesce(sum(balance), 0) FROM accounts")
		return 0
	}
	var workload string
	var callers int
	var seconds float64
	_, err := fmt.Sscan(request, &workload, &callers, &seconds)
	exitOn(err)
	b.readers.SetMaxIdleConns(callers)
	return closedLoop(callers, seconds, b.prepare(workload))
}

func (b *bank) prepare(workload string) func() {
	switch workload {
	case "insert":
		return b.insert
	case "lease-query":
		return b.query
	case "transfer":
		b.openAccounts()
		return b.transfer
	}
	log.Fatalf("There is no workload '%s'.", workload)
	return nil
}

func (b *bank) write(statement string, parameters ...any) {
	_, err := b.writer.Exec(statement, parameters...)
	exitOn(err)
}

// insert needs no RETURNING, because each response has the last row id.
func (b *bank) insert() {
	b.write("INSERT INTO notes (text) VALUES (?)", noteText)
	b.notes.Add(1)
}

func (b *bank) query() {
	count := b.notes.Load()
	if count > queriedNotes {
		count = queriedNotes
	}
	b.requireResult(noteText, "SELECT text FROM notes WHERE id = ?", 1+rand.Int63n(count))
}

func (b *bank) requireResult(expected any, query string, parameters ...any) {
	var found any
	exitOn(b.readers.QueryRow(query, parameters...).Scan(&found))
	if found != expected {
		log.Fatalf("dqlite returned %v instead of %v for: %s", found, expected, query)
	}
}

func (b *bank) openAccounts() {
	for ; b.accounts < accountCount; b.accounts += accountsPerCommand {
		b.write("WITH RECURSIVE r(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM r LIMIT ?)"+
			" INSERT INTO accounts (balance) SELECT ? FROM r", accountsPerCommand, openingBalance)
	}
}

func (b *bank) transfer() {
	transaction, err := b.writer.Begin()
	exitOn(err)
	for _, amount := range []int64{-1, 1} {
		account := 1 + rand.Int63n(b.accounts)
		var balance int64
		exitOn(transaction.QueryRow("SELECT balance FROM accounts WHERE id = ?", account).Scan(&balance))
		_, err = transaction.Exec("UPDATE accounts SET balance = ? WHERE id = ?", balance+amount, account)
		exitOn(err)
	}
	exitOn(transaction.Commit())
}

// closedLoop returns the calls per second of callers that each wait for their last call.
func closedLoop(callers int, seconds float64, call func()) float64 {
	var calls atomic.Int64
	var running sync.WaitGroup
	running.Add(callers)
	start := time.Now()
	for i := 0; i < callers; i++ {
		go func() {
			defer running.Done()
			for time.Since(start).Seconds() < seconds {
				call()
				calls.Add(1)
			}
		}()
	}
	running.Wait()
	return float64(calls.Load()) / time.Since(start).Seconds()
}
