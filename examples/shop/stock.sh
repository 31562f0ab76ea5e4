#!/bin/sh
# The seller's side: stores a record in cluster c0, and lets Alice read it for a private payment.
# Run it in the folder in which `npx pyralog-testnet start` runs.
set -eu
shop=$(dirname "$0")
price=2.345678pyr
pay_to=$(npx --no pyralog shield address --from op0)

npx --no pyralog data put /shop/forecast "Rain until Thursday, then frost."
npx --no pyralog cluster grant alice /shop/ --read --price "$price" --pay-to "$pay_to"

# The page proves the payment itself, with these two files.
npx --no pyralog prover export "$shop/public/proving"
printf '{"cluster":"c0","key":"/shop/forecast","price":"%s","payTo":"%s"}\n' "$price" "$pay_to" \
  >"$shop/public/offer.json"
