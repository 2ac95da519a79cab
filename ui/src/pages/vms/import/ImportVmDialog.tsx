import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { VmImportRequest } from '../../../../../mgmt/api-types.ts'
import { isWithin, LIMITS } from '../../../../../mgmt/src/model/hardware/limits.rules.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { formatBytes } from '../../../util/units.ts'
import { freeName, takenNames, uploadNameProblem } from '../../names.ts'
import { PoolField } from '../../volumes/PoolField.tsx'
import { SHARED_POOL_LABEL, useProtectedPool } from '../../volumes/useProtectedPool.ts'
import { wholeNumber } from '../create/draft.ts'
import { type ExportedVm, packed } from './exported-vm.ts'
import { ImportHardwareFields, ImportIdentityFields } from './ImportHardwareFields.tsx'
import { ImportReportView } from './ImportReportView.tsx'
import { startImport } from './start-import.ts'
import { useImportDraft } from './useImportDraft.ts'

type Props = { exported: ExportedVm; onClose: () => void }

/** The settings of an imported VM, beside the report of what they keep and change. */
export function ImportVmDialog({ exported, onClose }: Props) {
  const draft = useImportDraft(exported)
  const { preview, choices, choose } = draft
  const takenVms = takenNames(useQuery(queries.vms()).data)
  const uploads = useQuery(queries.uploads()).data ?? []
  const [name, setName] = useState(() => freeName(preview.name, takenVms))
  const [typed, setTyped] = useState<{ cpus?: string; memory?: string }>({})
  const [poolId, setPoolId] = useState<string | null>(null)
  const automaticLabel = useProtectedPool() && SHARED_POOL_LABEL
  const [verifyManifest, setVerifyManifest] = useState(true)
  const [start, setStart] = useState(false)
  const { cpus = String(preview.cpus), memory = String(preview.memoryMiB) } = typed
  const size = { cpus: wholeNumber(cpus), memoryMiB: wholeNumber(memory) }
  const issues = {
    name: uploadNameProblem(name, takenVms, 'VM'),
    cpus: isWithin(size.cpus, LIMITS.cpus) ? undefined : `Use ${LIMITS.cpus.min} to ${LIMITS.cpus.max}.`,
    memory: isWithin(size.memoryMiB, LIMITS.memoryMiB) ? undefined : `Use at least ${LIMITS.memoryMiB.min} MiB.`,
  }
  const unmapped = draft.mapping.find(({ networkId }) => networkId === undefined)
  const noNetwork = unmapped && `Choose a network for "${unmapped.source || 'unnamed'}".`
  const problem =
    [...Object.values(issues), draft.error?.message, ...preview.report.problems, noNetwork].find(Boolean) ?? null
  const typedSize = {
    ...(typed.cpus !== undefined && !issues.cpus && { cpus: size.cpus }),
    ...(typed.memory !== undefined && !issues.memory && { memoryMiB: size.memoryMiB }),
  }
  const file =
    'url' in exported
      ? exported
      : 'archive' in exported
        ? exported.archive
        : packed(exported.main, exported.files, preview.neededFiles)
  const download = useAction({
    title: `Import ${name}`,
    run: (body: VmImportRequest) => api('POST', '/vms/actions/import', { body, idempotencyKey: crypto.randomUUID() }),
    done: `Downloading ${name}`,
    refresh: [['uploads'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const submit = () => {
    // Another deployment option may need other files.
    if ((choices.deploymentOption ?? preview.deploymentOption) !== preview.deploymentOption) return
    const vm = {
      ...choices,
      ...typedSize,
      name,
      start,
      ...(!verifyManifest && { verifyManifest }),
      ...(poolId && { poolId }),
    }
    if ('url' in file) return download.mutate({ ...vm, url: file.url, checksum: file.checksum })
    startImport(file, vm, uploads)
    onClose()
  }
  const option = choices.deploymentOption ?? preview.deploymentOption
  const hasManifest =
    exported.descriptor.ovf !== undefined && (exported.descriptor.files?.some(each => /\.mf$/i.test(each)) ?? true)
  return (
    <FormDialog
      requests={'url' in file ? undefined : null}
      onClose={onClose}
      size="lg"
      title="Import VM"
      description={
        'url' in file
          ? `From ${new URL(file.url).host}`
          : `${file.name}, ${formatBytes(file.size)}. Keep this window open until it has been sent.`
      }
      action="Import"
      reason={problem}
      submit={{
        isPending: download.isPending || (option !== preview.deploymentOption && draft.error === null),
        error: download.error ?? draft.error,
      }}
      onSubmit={submit}
    >
      <div className="grid gap-6 sm:grid-cols-2">
        <div className="flex min-w-0 flex-col gap-4">
          <Field label="Name" error={issues.name}>
            <Input value={name} onChange={event => setName(event.target.value)} />
          </Field>
          {option !== null && preview.deploymentOptions.length > 1 && (
            <Field
              label="Deployment size"
              hint={preview.deploymentOptions.find(({ id }) => id === option)?.description}
            >
              <Select
                options={preview.deploymentOptions.map(({ id, label }) => ({ value: id, label }))}
                value={option}
                onChange={deploymentOption => {
                  setTyped({})
                  choose({ deploymentOption, cpus: undefined, memoryMiB: undefined })
                }}
              />
            </Field>
          )}
          <div className="grid grid-cols-2 gap-4">
            <Field label="CPUs" error={issues.cpus}>
              <Input
                inputMode="numeric"
                value={cpus}
                onChange={event => setTyped({ ...typed, cpus: event.target.value })}
                onBlur={() => choose(typedSize)}
              />
            </Field>
            <Field label="Memory" error={issues.memory}>
              <Input
                inputMode="numeric"
                suffix="MiB"
                value={memory}
                onChange={event => setTyped({ ...typed, memory: event.target.value })}
                onBlur={() => choose(typedSize)}
              />
            </Field>
          </div>
          <ImportHardwareFields preview={preview} choices={choices} onChange={choose} />
          {draft.mapping.map(({ source, networkId }) => (
            <Field key={source} label={`Network for "${source || 'unnamed'}"`}>
              <Select
                options={[
                  ...draft.networks.map(network => ({ value: network.id, label: network.name })),
                  { value: 'none', label: 'None: remove the adapter' },
                ]}
                {...(networkId === undefined && { placeholder: 'Choose a network' })}
                value={networkId === null ? 'none' : (networkId ?? '')}
                onChange={id => draft.connect(source, id === 'none' ? null : id)}
              />
            </Field>
          ))}
          <PoolField content="images" automaticLabel={automaticLabel} value={poolId} onChange={setPoolId} />
          <ImportIdentityFields preview={preview} choices={choices} onChange={choose} />
          {hasManifest && <Switch label="Verify the manifest" checked={verifyManifest} onChange={setVerifyManifest} />}
          <Switch label="Start after import" checked={start} onChange={setStart} />
        </div>
        <ImportReportView report={preview.report} isStale={draft.isStale} />
      </div>
    </FormDialog>
  )
}
