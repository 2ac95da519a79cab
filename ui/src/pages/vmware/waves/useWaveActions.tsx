import { useState } from 'react'
import type { ImportWave, WaveVm } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { CutOverDialog, ReturnDialog, TestDialog } from './WaveDialogs.tsx'
import { eligible, whyNone } from './wave-labels.ts'
import { WAVE_KEYS } from './wave-queries.ts'

export const VERBS = ['copy', 'test', 'end-test', 'cut-over', 'return', 'cancel'] as const
type Verb = (typeof VERBS)[number]

const LABELS: Record<Verb, string> = {
  copy: 'Copy',
  test: 'Test…',
  'end-test': 'End test',
  'cut-over': 'Cut over…',
  return: 'Return to VMware…',
  cancel: 'Cancel',
}
const DIALOGS = { test: TestDialog, 'cut-over': CutOverDialog, return: ReturnDialog }
type Direct = Exclude<Verb, keyof typeof DIALOGS>

/** What to confirm first, if anything. */
function questionFor(verb: Direct, vms: readonly WaveVm[]) {
  if (verb === 'cancel' && vms.some(({ status }) => status === 'cutting-over')) {
    const message = 'A VM that has been shut down is powered on again in VMware, unless it may have run here.'
    return { title: 'Interrupt the cutover?', message, action: 'Interrupt' }
  }
  if (verb === 'copy' && vms.some(({ copiedAt }) => copiedAt !== null))
    return {
      title: 'Copy again?',
      message: 'Copies that are out of date are replaced. Warm copies only catch up.',
      action: 'Copy',
    }
  return undefined
}

export type WaveActions = ReturnType<typeof useWaveActions>

/** The same actions for a whole wave and for one VM. Each applies to the VMs for which it is possible. */
export function useWaveActions({ id }: ImportWave) {
  const denied = useDenied('settings:write')
  const [open, setOpen] = useState<{ verb: keyof typeof DIALOGS; vms: WaveVm[] }>()
  const request = useAction<{ verb: Direct; vms: string[] }>({
    title: ({ verb }) => LABELS[verb],
    run: ({ verb, vms }) => api('POST', `/import-waves/{id}/actions/${verb}`, { params: { id }, body: { vms } }),
    refresh: WAVE_KEYS,
  })
  const run = async (verb: Verb, possible: WaveVm[]) => {
    if (verb === 'test' || verb === 'cut-over' || verb === 'return') return setOpen({ verb, vms: possible })
    // After a failure, Copy is for the VMs that lack one.
    const uncopied = possible.filter(({ copiedAt }) => copiedAt === null)
    const vms = verb === 'copy' && uncopied.length > 0 ? uncopied : possible
    const question = questionFor(verb, vms)
    if (!question || (await confirm(question))) request.mutate({ verb, vms: vms.map(({ ref }) => ref) })
  }
  const Dialog = open && DIALOGS[open.verb]
  return {
    denied,
    dialog: open && Dialog && <Dialog id={id} vms={open.vms} onClose={() => setOpen(undefined)} />,
    on: (verb: Verb, vms: readonly WaveVm[]) => ({
      label: LABELS[verb],
      reason: denied ?? whyNone(verb, vms),
      run: () => void run(verb, eligible(verb, vms)),
    }),
  }
}
