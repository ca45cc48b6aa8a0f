"""Tests a generated Python client against real services. Start it with dev/openapi/run --services."""

import base64
import datetime
import os
import subprocess
import tempfile
import threading
import unittest
import uuid

from generated_client_test import JAVA, generate_client, main, read_url

models = None
client = None


def discard(output):
    with output:
        output.read()


def setUpModule():
    global models, client
    directory = tempfile.TemporaryDirectory()
    unittest.addModuleCleanup(directory.cleanup)
    command = [*JAVA, "-cp", os.environ["SERVICES_CLASS_PATH"], "ServiceServer"]
    server = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    unittest.addModuleCleanup(server.stdin.close)
    unittest.addModuleCleanup(server.wait)
    unittest.addModuleCleanup(server.kill)
    url = read_url(server.stdout)
    threading.Thread(target=discard, args=[server.stdout], daemon=True).start()

    models = generate_client(url, directory.name, "service_client")
    client = models.ApiClient(models.Configuration(host=url))


class ShopTest(unittest.TestCase):
    def setUp(self):
        self.shop = models.ShopApi(client)

    def restock(self, item, count):
        self.shop.shop_restock(models.ShopRestock(item=item, count=count))

    def test_order_that_is_repeated_with_its_key_is_placed_once(self):
        self.restock("tea", 5)
        place = models.ShopPlace(item="tea", count=2, customer="ann")
        key = str(uuid.uuid4())

        order = self.shop.shop_place(place, idempotency_key=key)
        repeated = self.shop.shop_place(place, idempotency_key=key)

        self.assertEqual(order, models.ShopOrder(id=1, item="tea", count=2, customer="ann"))
        self.assertEqual(repeated, order)
        self.assertEqual(self.shop.shop_find_order(models.ShopFindOrder(id=1)), order)
        self.assertEqual(self.shop.shop_find_stock(models.ShopFindStock(item="tea"), consistency="lease").available, 3)
        self.assertEqual(self.shop.shop_list_orders(models.ShopListOrders(customer="ann")).items, [order])

    def test_declared_error_has_its_name_and_fields(self):
        self.restock("jam", 3)

        with self.assertRaises(models.ApiException) as failure:
            self.shop.shop_place(models.ShopPlace(item="jam", count=4, customer="bob"))

        problem = failure.exception.data
        self.assertEqual(problem.error, "out-of-stock")
        self.assertEqual(models.ShopOutOfStockFields.from_dict(problem.fields).available, 3)

    def test_query_takes_the_tag_of_an_earlier_response(self):
        find = models.ShopFindStock(item="oil")
        tag = self.shop.shop_find_stock_with_http_info(find).headers["ETag"]
        self.restock("oil", 1)

        self.assertEqual(self.shop.shop_find_stock(find, changed_from=tag, wait_ms=60_000).available, 1)


class ShippingTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.shipping = models.ShippingApi(client)
        self.assertIsNone(self.shipping.shipping_clear({}))

    def send(self, to, **optional):
        """Sends a parcel, and returns the parcel. Its number is 1."""
        lid = models.ShippingItem(name="lid", price=0.25, parts=[])
        parcel = models.ShippingParcel(
            id=uuid.uuid4(),
            items=[models.ShippingItem(name="pot", price=12.5, parts=[lid])],
            extras={"spare": [lid]},
            fees={"EXPRESS": 2**63 - 1},
            labels=["up"],
            stops=["Oslo", None],
            speed=models.ShippingSpeed.EXPRESS,
            to=models.ShippingDestination(to),
            sent_at=datetime.datetime(2027, 1, 2, 3, 4, 5, 6000, datetime.timezone.utc),
            due=datetime.date(2027, 1, 9),
            kept_for="PT48H",
            is_fragile=True,
            barcode=base64.b64encode(b"\xff\0").decode(),
            **optional,
        )
        self.assertEqual(self.shipping.shipping_send(models.ShippingSend(parcel=parcel)), 1)
        return parcel

    def assert_stored(self, parcel):
        found = self.shipping.shipping_find(models.ShippingFind(number=1))
        self.assertEqual(found.model_dump(), parcel.model_dump())
        self.assertEqual(self.shipping.shipping_all({}), [found])

    def test_record_with_every_component_returns_unchanged(self):
        parcel = self.send(
            models.ShippingHome(type="Home", street="High Street", floor=2),
            return_speed=models.ShippingSpeed.STANDARD,
            return_to=models.ShippingDestination(models.ShippingCounter(type="Counter")),
            gift=models.ShippingItem(name="card", price=1, parts=[]),
            note="Ring twice.",
            grams=900,
        )
        self.assert_stored(parcel)

    def test_record_without_its_optional_components_returns_unchanged(self):
        self.assert_stored(self.send(models.ShippingLocker(type="Locker", number=7)))

    def test_results_that_are_not_records(self):
        self.assertIsNone(self.shipping.shipping_find(models.ShippingFind(number=1)))
        locker = models.ShippingLocker(type="Locker", number=7)
        self.send(locker)

        self.assertEqual(self.shipping.shipping_fees(models.ShippingFees(number=1)), {"EXPRESS": 2**63 - 1})
        self.assertEqual(self.shipping.shipping_route(models.ShippingRoute(number=1)).actual_instance, locker)
        self.assertEqual(base64.b64decode(self.shipping.shipping_label(models.ShippingLabel(number=1)), validate=True), b"\xff\0")

    def test_error_with_a_null_field(self):
        with self.assertRaises(models.ApiException) as failure:
            self.shipping.shipping_route(models.ShippingRoute(number=9))

        fields = models.ShippingUnknownFields.from_dict(failure.exception.data.fields)
        self.assertEqual((fields.number, fields.hint), (9, None))


if __name__ == "__main__":
    main()
