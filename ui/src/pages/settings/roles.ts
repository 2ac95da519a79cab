import type { Role } from '../../../../mgmt/api-types.ts'

/** The roles of users and API tokens, with what they may do. */
export const ROLES: readonly { value: Role; label: string; description: string }[] = [
  { value: 'viewer', label: 'Viewer', description: 'Can view everything except settings and audit.' },
  { value: 'operator', label: 'Operator', description: 'Can also start, stop and use VMs.' },
  { value: 'administrator', label: 'Administrator', description: 'Full access.' },
  {
    value: 'none',
    label: 'Grants only',
    description: 'Only has the roles that are granted, for example in a project.',
  },
]
