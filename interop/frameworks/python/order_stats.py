"""Counts the orders of each status with Quix Streams. The arguments are a broker and a folder for the state."""

import sys
from datetime import timedelta

from quixstreams import Application
from quixstreams.dataframe.windows import Count

app = Application(broker_address=sys.argv[1], consumer_group="order-stats", state_dir=sys.argv[2])
orders = app.dataframe(app.topic("shop.public.orders"))
rows = orders.apply(lambda event: event["payload"]["after"])
counts = rows.group_by("status").tumbling_window(timedelta(seconds=30)).agg(orders=Count()).final()
counts.update(lambda window: print("window", window, flush=True))
app.run()
