import { lossStore } from '../api/losses.ts'
import { useStore } from '../stores/create-store.ts'
import { lossPlan, phraseFor } from './loss-plan.ts'
import { PlanDialog } from './PlanDialog.tsx'

/** Asks about all requests that the service has refused because they would lose something. */
export function LossDialog() {
  const questions = useStore(lossStore)
  const typeName = phraseFor(questions)
  const answer = (isAccepted: boolean) => {
    for (const question of questions) question.answer(isAccepted)
  }
  return (
    <PlanDialog
      role="alertdialog"
      title="Accept these losses?"
      description="The changes that cause them have not been made."
      check={null}
      plan={lossPlan(questions)}
      {...(typeName !== undefined && { typeName })}
      action="Accept and continue"
      danger
      onClose={() => answer(false)}
      onSubmit={() => answer(true)}
    />
  )
}
