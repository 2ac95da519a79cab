import type { ReactNode } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'

/** Properties of every dialog about the guest of a VM. */
export type GuestDialogProps = { vm: Vm; onClose: () => void }

type Props = GuestDialogProps & {
  title: string
  /** Label of its button. */
  action: string
  size?: 'md' | 'lg'
  busy: boolean
  error: unknown
  /** Why it cannot be submitted yet. */
  reason: string | null
  onSubmit: () => void
  requests?: null
  children: ReactNode
}

/** A short form whose button starts one action in the guest. */
export function GuestDialog(props: Props) {
  const { vm, busy, error, ...form } = props
  return <FormDialog {...form} description={vm.name} cancel="Close" submit={{ isPending: busy, error }} />
}
