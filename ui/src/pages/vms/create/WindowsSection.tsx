import {
  defaultEdition,
  editionsOf,
  WINDOWS_VERSIONS,
  type WindowsVersion,
} from '../../../../../mgmt/src/model/guest/windows.rules.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import type { InstallationDraft } from '../windows/draft.ts'
import { WindowsFields } from '../windows/WindowsFields.tsx'
import { needsDrivers } from './request.ts'
import type { VmCreateForm } from './useVmCreate.ts'

const VERSIONS = Object.entries(WINDOWS_VERSIONS).map(([value, { label }]) => ({
  value: value as WindowsVersion,
  label,
}))

/** The unattended installation; only for Windows from an ISO. */
export function WindowsSection({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, windowsErrors } = form
  if (!needsDrivers(draft)) return null
  const { windows } = draft
  const change = (values: Partial<InstallationDraft>) => dispatch({ type: 'windows', values })
  return (
    <div className="flex flex-col gap-3 border-t pt-3">
      <Switch
        label="Install unattended (preview)"
        hint="Answers the questions of Setup, accepts Microsoft’s licence terms, and installs the drivers and the guest agent from the driver CD. Not yet tested with a real Windows."
        checked={windows.isOn}
        onChange={isOn => change({ isOn })}
      />
      {windows.isOn && (
        <>
          <div className="grid gap-4 sm:grid-cols-2">
            <Field label="Version" error={windowsErrors.version} hint="Must match the ISO.">
              <Select
                options={VERSIONS}
                value={windows.version}
                onChange={version => change({ version, edition: defaultEdition(version) })}
              />
            </Field>
            <Field label="Edition">
              <Select
                key={windows.version}
                options={editionsOf(windows.version)}
                value={windows.edition}
                onChange={edition => change({ edition })}
              />
            </Field>
          </div>
          <WindowsFields
            draft={windows}
            onChange={change}
            errors={windowsErrors}
            vmName={draft.name}
            adapters={draft.nics.length}
          />
        </>
      )}
    </div>
  )
}
