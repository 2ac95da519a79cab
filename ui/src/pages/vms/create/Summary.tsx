import { Play } from 'lucide-react'
import { CopyAs } from '../../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../../components/FormError.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { plural } from '../../../util/units.ts'
import { LoginText } from '../cloud-init/FirstLogin.tsx'
import { DryRun } from './DryRun.tsx'
import { wholeNumber } from './draft.ts'
import { PlacementPlan } from './PlacementPlan.tsx'
import type { VmCreateForm } from './useVmCreate.ts'

/** What the service or a section that is folded away decides. */
function lines({
  draft,
  cloudImage,
  host,
  placement,
  platform,
  cpuModel,
}: VmCreateForm): [label: string, text: string][] {
  const cpus = wholeNumber(draft.cpus)
  const model = cpuModel === 'cluster' ? 'cluster baseline' : cpuModel
  const hasDisk = draft.withDisk || draft.source === 'image'
  return [
    ['CPU', !cpus ? '–' : [plural(cpus, 'CPU'), ...(cpuModel === 'host' ? [] : [model])].join(', ')],
    ['Pool', hasDisk ? (placement.pool?.name ?? 'Local storage of its host') : '–'],
    ['Firmware', cloudImage && !draft.firmware ? 'As the image needs' : platform.firmware === 'uefi' ? 'UEFI' : 'BIOS'],
    ['Runs on', host?.name ?? 'Automatic'],
  ]
}

/** Summary of the new VM, always visible, with the buttons that create it. */
export function Summary({ form, onCreateOnly }: { form: VmCreateForm; onCreateOnly: () => void }) {
  const { warnings, platformNotes } = form
  const notes = [...new Set(Object.values(warnings))]
  return (
    <div className="sticky top-3 flex min-w-0 flex-col gap-3">
      <Card title="Summary">
        <dl className="flex flex-col gap-1.5">
          {lines(form).map(([label, text]) => (
            <div key={label} className="flex gap-3">
              <dt className="w-22 shrink-0 text-ink-3">{label}</dt>
              <dd className="num min-w-0 flex-1 break-words">{text}</dd>
            </div>
          ))}
        </dl>
      </Card>
      {form.isCluster && (form.hosts?.length ?? 0) > 1 && <PlacementPlan form={form} />}
      {platformNotes.map(note => (
        <Notice key={note} tone="info">
          {note}
        </Notice>
      ))}
      {notes.map(note => (
        <Notice key={note} tone="warn">
          {note}
        </Notice>
      ))}
      {form.login && (
        <Notice tone="info">
          <LoginText {...form.login} />
        </Notice>
      )}
      <DryRun request={form.busy || form.refusal ? null : form.request} />
      <FormError error={form.refusal} />
      <div className="grid grid-cols-2 gap-2">
        <Button className="col-span-2" type="submit" size="lg" variant="primary" icon={<Play />} busy={form.busy}>
          Create and start
        </Button>
        <Button busy={form.busy} onClick={onCreateOnly}>
          Create only
        </Button>
        <CopyAs />
      </div>
    </div>
  )
}
