import { useState } from 'react'
import type { CloudInit, VmClone } from '../../../../mgmt/api-types.ts'
import { type AccessDraft, AccessFields } from './cloud-init/AccessFields.tsx'
import {
  type CloudInitIssues,
  cloudInitDraftOf,
  cloudInitIssues,
  cloudInitRequest,
  EMPTY_CLOUD_INIT,
} from './cloud-init/draft.ts'

const whole = (current: CloudInit | undefined, draft: AccessDraft) => ({
  ...(current ? cloudInitDraftOf(current, '') : EMPTY_CLOUD_INIT),
  ...draft,
})

/** Keys of the source VM are sent unchanged, even those that would fail validation. */
const hasSameKeys = (current: CloudInit | undefined, draft: AccessDraft) =>
  draft.sshKeys.trim() === (current?.sshKeys.join('\n') ?? '')

/** Errors in the user and access fields, by field. */
export function accessIssues(current: CloudInit | undefined, draft: AccessDraft): CloudInitIssues {
  // Users of the source VM can log in to its clones.
  if (current)
    return cloudInitIssues(whole(current, hasSameKeys(current, draft) ? { ...draft, sshKeys: '' } : draft), true)
  if (draft.user !== '') return cloudInitIssues(whole(current, draft))
  const isEmpty = draft.password === '' && draft.sshKeys.trim() === ''
  return isEmpty ? {} : { user: 'Enter the user for the password and SSH keys.' }
}

/** Only differences from the source VM; undefined when there are none. */
export function accessOf(current: CloudInit | undefined, draft: AccessDraft): VmClone['access'] {
  const { user, password, sshKeys } = cloudInitRequest(whole(current, draft))
  const keepsKeys = hasSameKeys(current, draft)
  if (user === (current?.user ?? '') && keepsKeys && password === undefined) return undefined
  return { user, ...(!keepsKeys && { sshKeys }), ...(password !== undefined && { password }) }
}

type Props = {
  /** The guest agent sets up the users, not cloud-init. */
  byAgent: boolean
  draft: AccessDraft
  onChange: (values: Partial<AccessDraft>) => void
  errors: ReturnType<typeof accessIssues>
}

/** Who may log in to clones. */
export function CloneAccess({ byAgent, draft, onChange, errors }: Props) {
  const [isOpen, setOpen] = useState(false)
  return (
    <details open={isOpen} onToggle={event => setOpen(event.currentTarget.open)}>
      <summary className="text-sm font-medium select-none">User and access</summary>
      {/* The SSH key field is prefilled with the account's keys; they are only used when the field is visible. */}
      {isOpen && (
        <div className="mt-3 flex flex-col gap-4">
          <AccessFields
            draft={draft}
            onChange={onChange}
            errors={errors}
            hints={{
              user: byAgent
                ? 'A new user, or one that exists in the source VM.'
                : 'Added to the keys already in the guest.',
              password: 'Leave empty to keep the password of the source VM.',
            }}
          />
        </div>
      )}
    </details>
  )
}
