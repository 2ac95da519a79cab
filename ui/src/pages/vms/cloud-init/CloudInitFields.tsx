import { useState } from 'react'
import { RAW_FORMAT_NAMES, rawFormatOf } from '../../../../../mgmt/src/model/guest/raw-user-data.rules.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { AccessFields } from './AccessFields.tsx'
import type { CloudInitDraft, CloudInitIssues } from './draft.ts'
import { NetworkFields } from './NetworkFields.tsx'
import { useUserDataCheck } from './useUserDataCheck.ts'

type Props = {
  draft: CloudInitDraft
  onChange: (values: Partial<CloudInitDraft>) => void
  errors: CloudInitIssues
  /** The host name when none is typed. */
  suggestedHostName: string
  /** Number of network adapters that the VM has. */
  adapters: number
  hasPassword?: boolean
}

const NO_ACCESS =
  'Neither this form nor the user data sets a password or an SSH key, so you will not be able to log in.'

const USER_DATA_HINT =
  'Cloud-config in YAML, a script, a Jinja template or MIME multipart. Lists such as packages are added to those of this form; for everything else, your settings take precedence. Talos and Ignition configs also go here.'

/** The login settings, followed by the rarely changed ones under a heading. */
export function CloudInitFields({ draft, onChange, errors, suggestedHostName, adapters, hasPassword = false }: Props) {
  const format = rawFormatOf(draft)
  const [opened, setOpened] = useState(format !== undefined)
  const { problem: yamlProblem, keyWarning, grantsAccess } = useUserDataCheck(format ? '' : draft.userData)
  const hasAccess = grantsAccess !== false || hasPassword || draft.password !== '' || draft.sshKeys.trim() !== ''
  const warning = keyWarning ?? (hasAccess ? undefined : NO_ACCESS)
  const { user: _, password: __, sshKeys: ___, ...others } = errors
  const text = (field: 'hostName' | 'packages') => ({
    value: draft[field],
    onChange: (event: { target: { value: string } }) => onChange({ [field]: event.target.value }),
  })
  return (
    <div className="flex flex-col gap-3">
      {format ? (
        <Notice tone="info">
          {RAW_FORMAT_NAMES[format]} reaches the guest unchanged, so this form adds no user, keys or packages.
        </Notice>
      ) : (
        <AccessFields
          draft={draft}
          onChange={onChange}
          errors={errors}
          hints={{
            user: 'Can become root with sudo.',
            password: hasPassword ? 'Leave empty to keep the current one.' : 'Not needed with an SSH key.',
          }}
        />
      )}
      {warning !== undefined && <Notice tone="warn">{warning}</Notice>}
      <details
        open={opened || Object.keys(others).length > 0 || yamlProblem !== undefined}
        onToggle={event => setOpened(event.currentTarget.open)}
      >
        <summary className="text-sm font-medium select-none">Host name, network, packages, custom YAML</summary>
        <div className="mt-3 flex flex-col gap-4">
          {format !== 'ignition' && (
            <>
              <div className="grid gap-4 sm:grid-cols-2">
                <Field label="Host name" error={errors.hostName}>
                  <Input placeholder={suggestedHostName} {...text('hostName')} />
                </Field>
                {!format && (
                  <Field label="Packages" error={errors.packages} hint="Installed from the internet on first boot.">
                    <Input placeholder="nginx git" {...text('packages')} />
                  </Field>
                )}
              </div>
              <NetworkFields
                networks={draft.networks}
                onChange={networks => onChange({ networks })}
                adapters={adapters}
                errors={errors}
              />
            </>
          )}
          {!format && (
            <Switch
              label="Install the guest agent"
              hint="Lets the host shut the guest down cleanly, and shows its addresses."
              checked={draft.guestAgent}
              onChange={guestAgent => onChange({ guestAgent })}
            />
          )}
          <Field
            label="Custom cloud-config"
            error={yamlProblem ?? errors.userData}
            hint={format ? undefined : USER_DATA_HINT}
          >
            <TextArea
              mono
              rows={6}
              spellCheck={false}
              placeholder={'#cloud-config\nruncmd:\n  - echo hello'}
              value={draft.userData}
              onChange={event => onChange({ userData: event.target.value })}
            />
          </Field>
          {(format === undefined || format === 'raw') && (
            <Switch
              label="Send it unchanged"
              hint="For guests that do not use cloud-init. Nothing is validated or added."
              checked={draft.rawUserData}
              onChange={rawUserData => onChange({ rawUserData })}
            />
          )}
        </div>
      </details>
    </div>
  )
}
