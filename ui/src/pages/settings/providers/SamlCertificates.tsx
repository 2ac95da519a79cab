import { useQuery } from '@tanstack/react-query'
import type { SamlCertificate } from '../../../../../mgmt/api-types.ts'
import { EXPIRES_DAYS } from '../../../../../mgmt/src/monitoring/alerts/conditions.rules.ts'
import { samlStatus } from '../../../api/user-queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'

function Expiry({ validTo }: Pick<SamlCertificate, 'validTo'>) {
  const days = (Date.parse(validTo) - Date.now()) / 86_400_000
  const date = validTo.slice(0, 10)
  if (days > EXPIRES_DAYS.warning) return date
  return <StateBadge tone={days < 0 ? 'bad' : 'warn'} label={`${date} (${days < 0 ? 'expired' : 'expires soon'})`} />
}

/** The certificates with which the provider signs its responses. */
export function SamlCertificates() {
  return (
    <Card title="Signing certificates">
      <QueryState query={useQuery(samlStatus())} what="the certificates of the provider">
        {({ certificates, lastRefresh }) => (
          <div className="flex flex-col gap-3">
            {lastRefresh?.error && <Notice tone="warn" title={lastRefresh.error} />}
            {certificates.map(({ subject, validTo, keyBits, fingerprint256 }) => (
              <PropertiesTable
                key={fingerprint256}
                items={[
                  { label: 'Subject', value: subject },
                  { label: 'Valid until', value: <Expiry validTo={validTo} /> },
                  { label: 'Key', value: `RSA, ${keyBits} bits` },
                  { label: 'SHA-256', value: <span className="font-mono text-xs break-all">{fingerprint256}</span> },
                ]}
              />
            ))}
            {lastRefresh && (
              <p className="text-xs text-ink-3">
                The metadata URL was last checked <Ago at={lastRefresh.at} />.
              </p>
            )}
          </div>
        )}
      </QueryState>
    </Card>
  )
}
