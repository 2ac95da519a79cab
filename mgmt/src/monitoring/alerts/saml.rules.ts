import type { SamlStatus } from '../../auth/saml/saml.schema.ts'
import { EXPIRES_DAYS } from './conditions.rules.ts'
import type { Problem } from './problems.rules.ts'

const DAY_MS = 86_400_000

/** A certificate that expires is no problem once its successor is known. */
export function samlProblems(
  { id, name }: { id: string; name: string },
  { certificates }: SamlStatus,
  now: number,
): Problem[] {
  const days = Math.floor((Math.max(...certificates.map(({ validTo }) => Date.parse(validTo))) - now) / DAY_MS)
  if (certificates.length === 0 || days > EXPIRES_DAYS.warning) return []
  const when = days < 0 ? 'has expired' : days < 2 ? 'is about to expire' : `expires in ${days} days`
  return [
    {
      kind: 'certificate',
      subject: 'SAML',
      resource: { kind: 'hosts', id, name },
      page: '/settings?tab=saml',
      severity: days > EXPIRES_DAYS.critical ? 'warning' : 'critical',
      title: `The certificate of the SAML provider ${when}`,
      message:
        'Its users cannot log in once it signs with a certificate that is not known here. Renew it at the provider, and load the new metadata, or enter a metadata URL.',
    },
  ]
}
