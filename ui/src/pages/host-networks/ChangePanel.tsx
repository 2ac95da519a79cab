import { type ReactNode, useState } from 'react'
import type { HostNetworkConfig } from '../../../../mgmt/api-types.ts'
import { api, getTagged } from '../../api/client.ts'
import { deletedMeanwhile } from '../../api/current.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import type { Progress } from '../../forms/Form.tsx'
import { ConfirmWithin } from '../hosts/network/ConfirmWithin.tsx'
import { type Issues, refusedFields } from './host-network-form.ts'

export const readOverview = () => getTagged('/cluster/host-networks')

export const proposeChange = (config: HostNetworkConfig, ifMatch: string, confirmWithinSeconds = 120) =>
  api('PUT', '/cluster/host-networks', { body: { config, confirmWithinSeconds }, ifMatch })

/** Where an uplink or host network is in its list now; after the end for a new one. @throws ApiFailure if it is gone */
export function placeOf(item: { name: string } | undefined, list: readonly { name: string }[]): number {
  const index = item ? list.findIndex(({ name }) => name === item.name) : list.length
  if (index < 0) throw deletedMeanwhile()
  return index
}

type Props = {
  title: string
  form: Progress & { mutate(): void; draft: { seconds: string }; change(part: { seconds: string }): void }
  /** The item's place in the configuration, such as `networks.2`, and its entries for hosts. */
  path: string
  entries: readonly { hostId: string }[]
  issues: Issues
  onClose: () => void
  children: (errors: Issues) => ReactNode
}

/** The form of an uplink or host network, which is applied as a pending change. */
export function ChangePanel({ title, form, path, entries, issues, onClose, children }: Props) {
  const [submitted, setSubmitted] = useState<Props['entries']>()
  const submit = () => {
    setSubmitted(entries)
    if (Object.keys(issues).length === 0) form.mutate()
  }
  return (
    <FormDialog onClose={onClose} title={title} action="Apply" submit={form} onSubmit={submit}>
      {children(submitted ? { ...refusedFields(form.error, path, submitted), ...issues } : {})}
      <ConfirmWithin value={form.draft.seconds} onChange={seconds => form.change({ seconds })} />
    </FormDialog>
  )
}

/** Controls with a common heading and error. */
export function Group({ legend, error, children }: { legend: string; error: string | undefined; children: ReactNode }) {
  return (
    <fieldset className="flex flex-col gap-1.5">
      <legend className="mb-1 text-sm font-medium">{legend}</legend>
      {children}
      {error && <p className="text-xs text-bad">{error}</p>}
    </fieldset>
  )
}
