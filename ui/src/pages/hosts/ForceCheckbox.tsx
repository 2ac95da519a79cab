import { Checkbox } from '../../ui/Checkbox.tsx'

/** Decides what happens to a guest that does not shut down before its host goes down. */
export const ForceCheckbox = (props: { checked: boolean; onChange: (checked: boolean) => void }) => (
  <Checkbox
    {...props}
    label="Stop VMs that do not shut down in time"
    hint="They lose what they have not saved. Otherwise the task fails, and the other VMs start again."
  />
)
