import { api } from '../../api/client.ts'
import { AddFactor } from '../../components/two-factor/AddFactor.tsx'
import { Button } from '../../ui/Button.tsx'
import { AuthFrame } from './AuthFrame.tsx'

/** Also when the session has ended already. */
const logOut = () =>
  api('DELETE', '/session')
    .catch(() => {})
    .then(() => window.location.reload())

/** For a user who needs a second factor and has none. */
export function EnrolPage({ host, onDone }: { host: string | undefined; onDone: () => void }) {
  return (
    <AuthFrame
      title="Set up two-factor authentication"
      text="Your account requires a second factor. Add one to continue."
      host={host}
    >
      <div className="flex flex-col gap-2">
        <AddFactor hasApp={false} onDone={onDone} />
        <Button variant="ghost" onClick={() => void logOut()}>
          Log out
        </Button>
      </div>
    </AuthFrame>
  )
}
