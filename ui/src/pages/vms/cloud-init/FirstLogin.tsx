import { returnKeys } from '../../../components/console/console-focus.ts'
import { createStore, useStore } from '../../../stores/create-store.ts'
import { Button } from '../../../ui/Button.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { Notice } from '../../../ui/Notice.tsx'

export type Login = { user: string; password: string }

/** The logins that were generated in this tab, by VM. They are never stored, and the host only has a hash. */
export const firstLogins = createStore<Readonly<Record<string, Login | undefined>>>({})

export function LoginText({ user, password }: Login) {
  return (
    <>
      Log in as {user} with <CopyText text={password} label="generated password" />
    </>
  )
}

/** Shows the generated password of a new VM where the user needs it. */
export function FirstLogin({ vmId }: { vmId: string }) {
  const login = useStore(firstLogins)[vmId]
  if (login === undefined) return null
  const hide = (
    <Button size="sm" onClick={() => firstLogins.set(all => ({ ...all, [vmId]: undefined }))}>
      Hide
    </Button>
  )
  return (
    <div className="px-5 pt-2" onClickCapture={returnKeys}>
      <Notice tone="info" actions={hide}>
        <LoginText {...login} /> Note it now: it is not shown after a reload.
      </Notice>
    </div>
  )
}
