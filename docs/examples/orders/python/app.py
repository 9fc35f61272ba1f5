"""A server that accepts orders. All rules for an order are in ../orders.dol."""

from fastapi import FastAPI, HTTPException

from orders import Order, shipping

app = FastAPI(title="Orders")
stored: dict[int, Order] = {}


@app.post("/orders", status_code=201)
async def place(order: Order) -> dict[str, int]:
    """Stores an order, and returns its price with shipping, in cents."""
    if order.id in stored:
        raise HTTPException(409, "an order with this id exists")
    stored[order.id] = order
    return {"id": order.id, "to_pay": order.total + shipping(order)}


@app.get("/orders/{order_id}")
async def find(order_id: int) -> Order:
    """Returns a stored order."""
    if order_id not in stored:
        raise HTTPException(404, "no order has this id")
    return stored[order_id]
