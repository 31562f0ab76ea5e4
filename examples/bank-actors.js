// Account actors. Host them with `npx pyralog actors run examples/bank-actors.js`.

export const account = {
  initial: { balance: 100 },
  on: {
    balance: (actor) => actor.state.balance,

    // The debit and the message that credits the other account are written together.
    transfer(actor, { to, amount }) {
      if (!Number.isInteger(amount) || amount <= 0 || amount > actor.state.balance)
        return "refused";
      actor.state.balance -= amount;
      actor.send({ type: "account", id: to, method: "credit", payload: amount });
      return "sent";
    },

    credit(actor, amount) {
      actor.state.balance += amount;
    },

    transferLater(actor, { afterMs, ...payload }) {
      actor.setTimer(`to ${payload.to}`, { afterMs, method: "transfer", payload });
    },
  },
};
