import { type ReactNode, useState } from 'react'
import type { HostNetworkConfig } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { ConfirmWithin } from '../hosts/network/ConfirmWithin.tsx'
import { type Issues, refusedFields } from './host-network-form.ts'

/** `etag` is that of the configuration that the change is based on. */
export const proposeChange = (config: HostNetworkConfig, etag: string, confirmWithinSeconds = 120) =>
  api('PUT', '/cluster/host-networks', { body: { config, confirmWithinSeconds }, ifMatch: etag })

type Props = {
  title: string
  /** The whole configuration, with the edited item. */
  config: HostNetworkConfig
  etag: string
  /** The item's place in it, such as `networks.2`, and its entries for hosts. */
  path: string
  entries: readonly { hostId: string }[]
  issues: Issues
  onClose: () => void
  children: (errors: Issues) => ReactNode
}

/** The form of an uplink or host network, which is applied as a pending change. */
export function ChangePanel({ title, config, etag, path, entries, issues, onClose, children }: Props) {
  const [seconds, setSeconds] = useState('120')
  const [submitted, setSubmitted] = useState<Props['entries']>()
  const apply = useAction({
    title,
    run: () => proposeChange(config, etag, Number(seconds)),
    refresh: [['hosts']],
    onSuccess: onClose,
    quiet: true,
  })
  const submit = () => {
    setSubmitted(entries)
    if (Object.keys(issues).length === 0) apply.mutate()
    else apply.reset()
  }
  return (
    <FormDialog onClose={onClose} title={title} action="Apply" submit={apply} onSubmit={submit}>
      {children(submitted ? { ...refusedFields(apply.error, path, submitted), ...issues } : {})}
      <ConfirmWithin value={seconds} onChange={setSeconds} />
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
