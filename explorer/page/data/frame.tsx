import type { ComponentChildren, VNode } from "preact";
import { Card, Empty, Form, Title } from "../parts/layout.tsx";
import { Problem, useTask } from "../parts/load.tsx";
import { site } from "../site.ts";
import { needsSignIn, session, signIn, signOut } from "./etcd.ts";

/** Shows its children once the visitor may use the cluster's API, and has signed in if needed. */
export function DataPage(props: {
  title: string;
  about: string;
  children: ComponentChildren;
}): VNode {
  const refusal = site.value.node?.dataRefusal ?? null;
  const user = session.value?.user;
  return (
    <>
      <Title text={props.title} about={props.about}>
        {user !== undefined && <button onClick={signOut}>Sign out {user}</button>}
      </Title>
      {refusal !== null && (
        <Card>
          <Empty>{refusal}</Empty>
        </Card>
      )}
      {refusal === null && (needsSignIn.value ? <SignIn /> : props.children)}
    </>
  );
}

function SignIn(): VNode {
  const task = useTask();
  return (
    <div class="pair">
      <Card title="Sign in">
        <Form submit={(field) => task.run(() => signIn(field("user"), field("password")))}>
          <p class="muted">This cluster has users. You see what your etcd user may see.</p>
          <label>
            User
            <input name="user" required autocomplete="username" />
          </label>
          <label>
            Password
            <input name="password" type="password" required autocomplete="current-password" />
          </label>
          <button class="primary">Sign in</button>
          <Problem text={task.error} />
        </Form>
      </Card>
    </div>
  );
}
