"""Converts between decimal text and integer minor units, without floating point.

Text with thousands separators, or with more decimals than the currency has, is rejected.
Source: docs/internals/spec.md CLIENT15, MONEY3.
"""

import re

from .codes import MINOR_DIGITS

AMOUNT_MAX = 2**53 - 1


def digits_of(currency: str) -> int:
    """Returns the number of decimals of a currency, given its three-letter code."""
    return MINOR_DIGITS.get(currency, 2)


def parse_amount(text: str, currency: str) -> int:
    """Parses `12.50` in EUR as 1250. Raises ValueError for invalid or ambiguous text, such as `1,000`."""
    match = re.fullmatch(r"([0-9]+)(?:\.([0-9]+))?", text.strip())
    digits = digits_of(currency)
    fraction = (match[2] or "").rstrip("0") if match else ""
    if match is None or len(fraction) > digits:
        raise ValueError(f"not an amount in {currency}: {text} (write it as {format_amount(1250, currency)})")
    amount = int(match[1] + fraction.ljust(digits, "0"))
    if amount > AMOUNT_MAX:
        raise ValueError(f"amount is too large: {text}")
    return amount


def format_amount(amount: int, currency: str) -> str:
    """Formats 1250 in EUR as `12.50`."""
    digits = digits_of(currency)
    if digits == 0:
        return str(amount)
    text = str(amount).rjust(digits + 1, "0")
    return f"{text[:-digits]}.{text[-digits:]}"
