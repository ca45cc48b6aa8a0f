"""Tests generated Python clients against a real member and a real host. Start it with dev/openapi/run."""

import importlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import unittest

JAVA = ["java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+NeverActAsServerClassMachine"]
PANDO = JAVA + ["-jar", os.environ["PANDO_JAR"]]
RECIPES = "--map settings --locks locks --queue jobs --counter visits".split()
TOKEN = "0123456789abcdef"
NAME = "a/b ü?#%.."
TIMEOUT_SECONDS = 300


class ServerTest(unittest.TestCase):
    @classmethod
    def start(cls, package, *command):
        """Starts a server, and sets `api` and `models` to the client generated from its document."""
        directory = tempfile.TemporaryDirectory()
        cls.addClassCleanup(directory.cleanup)
        work = directory.name
        with open(f"{work}/token", "w", encoding="ascii") as file:
            file.write(TOKEN)
        flags = ["--listen", "127.0.0.1:0", "--data", f"{work}/data", "--http", ":0", "--http-token-file", file.name]
        server = subprocess.Popen([*PANDO, *command, *RECIPES, *flags], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        cls.addClassCleanup(server.wait)
        cls.addClassCleanup(server.kill)
        url = read_url(server.stdout)
        threading.Thread(target=server.communicate, daemon=True).start()

        cls.models = generate_client(url, work, package)
        cls.api = cls.models.DefaultApi(cls.models.ApiClient(cls.models.Configuration(host=url, access_token=TOKEN)))


def generate_client(url, directory, package):
    """Generates a client from a server's document, and returns its package."""
    options = ["-g", "python", "-i", f"{url}/openapi.json", "-o", directory, "--package-name", package]
    code_only = ["--global-property", "apiDocs=false,modelDocs=false,apiTests=false,modelTests=false"]
    subprocess.run([*JAVA, "-jar", os.environ["GENERATOR_JAR"], "generate", *options, *code_only], check=True, stdout=subprocess.DEVNULL)
    sys.path.append(directory)
    return importlib.import_module(package)


def read_url(output):
    lines = []
    for line in output:
        if found := re.search(r"http://(localhost|127\.0\.0\.1):\d+", line):
            return found[0]
        lines.append(line)
    raise AssertionError("The server did not start:\n" + "".join(lines))


class MemberRoutes:
    """The tests of a member's routes. On a host, `scope` names the group."""

    scope = ()

    def call(self, operation, *arguments, **options):
        return getattr(self.api, operation)(*self.scope, *arguments, **options)

    def assert_problem(self, name, operation, *arguments):
        with self.assertRaises(self.models.ApiException) as failure:
            self.call(operation, *arguments)
        self.assertEqual(json.loads(failure.exception.body)["type"], f"/problems/{name}")

    def test_put_get_list_and_remove(self):
        for value in [bytes(range(256)), b'{"a":  1}', b""]:
            version = self.call("set_key", NAME, body=value).version
            self.assertEqual(self.call("read_key", NAME), value)
        self.assertEqual([(each.key, each.version) for each in self.call("list_keys", prefix=NAME).entries], [(NAME, version)])
        self.call("remove_key", NAME)
        self.assert_problem("no-value", "read_key", NAME)

    def test_transaction(self):
        puts = [self.models.Put(key="t", value="text"), self.models.Put(key="u", value_base64="/wA=")]
        transaction = self.models.Transaction(var_if=[self.models.Condition(key="t", exists=False)], put=puts)
        self.call("commit_transaction", transaction)
        self.assertEqual([self.call("read_key", key) for key in "tu"], [b"text", b"\xff\0"])
        self.assert_problem("condition-failed", "commit_transaction", transaction)

    def test_lock(self):
        request = self.models.AcquireRequest(owner="ann", lease_ms=60_000, wait_ms=50)
        holder = self.call("acquire_lock", NAME, request)
        self.assertEqual([(each.name, each.holder) for each in self.call("list_locks").locks], [(NAME, holder)])
        self.assert_problem("lock-held", "campaign", NAME, request)
        self.call("renew_lock", NAME, self.models.RenewRequest(token=holder.token, lease_ms=60_000))
        self.call("release_lock", NAME, self.models.ReleaseRequest(token=holder.token))
        self.assertIsNone(self.call("read_lock", NAME).holder)

    def test_queue(self):
        take = self.models.TakeRequest(lease_ms=60_000)
        self.assertIsNone(self.call("take_item", "jobs", take))
        self.call("limit_deliveries", "jobs", self.models.DeliveryLimitRequest(delivery_limit=1))
        item_id = self.call("offer_item", "jobs", self.models.Payload(payload="work"))
        self.call("give_back_item", "jobs", self.models.GiveBackRequest(token=self.call("take_item", "jobs", take).token))
        self.assertEqual([each.payload for each in self.call("list_dead_letters", "jobs").items], ["work"])
        self.call("discard_dead_letter", "jobs", item_id)
        self.assertEqual(self.call("list_queues").queues[0].dead_letters, 0)

    def test_counter_with_a_retry(self):
        key = self.call("open_session").session + "/1"
        for _ in range(2):
            self.call("add_to_counter", "visits", self.models.AddRequest(delta=2**63 - 1), idempotency_key=key)
        self.assertEqual(self.call("list_counters").counters[0].value, 2**63 - 1)

    def test_models_keep_every_field(self):
        self.maxDiff = None
        for operation in ["read_status", "list_members", "read_map", "read_quota", "is_ready"]:
            response = self.call(operation + "_with_http_info")
            self.assertEqual(response.data.to_dict(), json.loads(response.raw_data))

    def test_streams_parse_line_by_line(self):
        log = self.call("read_log_without_preload_content", limit=2)
        self.assertEqual([self.models.Entry.from_json(line).index for line in log], [1, 2])
        events = self.call("read_events_without_preload_content")
        self.assertLessEqual({"roster", "term"}, {self.models.Event.from_json(line).type for line in events})


class MemberTest(MemberRoutes, ServerTest):
    @classmethod
    def setUpClass(cls):
        cls.start("member_client", "start")


class HostTest(MemberRoutes, ServerTest):
    scope = ("orders",)

    @classmethod
    def setUpClass(cls):
        cls.start("host_client", "host")
        via = cls.api.read_host_status().address
        subprocess.run([*PANDO, "groups", "create", "orders", "--replicas", "1", "--via", via], check=True, stdout=subprocess.DEVNULL)

    def test_host_routes(self):
        self.assertEqual([group.name for group in self.api.list_groups().groups], ["orders"])
        self.assertEqual(self.api.read_group("orders").state, "running")
        fleet = self.api.read_fleet_with_http_info()
        self.assertEqual(fleet.data.to_dict(), json.loads(fleet.raw_data))


def time_out(*_):
    signal.alarm(10)  # later tests would hang too
    raise TimeoutError(f"The tests took more than {TIMEOUT_SECONDS} s.")


def main():
    signal.signal(signal.SIGALRM, time_out)
    signal.alarm(TIMEOUT_SECONDS)
    unittest.main()


if __name__ == "__main__":
    main()
