import type { Cluster } from '../../../../mgmt/api-types.ts'
import { Card } from '../../ui/Card.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { formatDateTime } from '../../util/time.ts'

/** The certificates with which the hosts of a cluster recognise each other. */
export function CertificatesCard({ cluster: { members } }: { cluster: Cluster }) {
  return (
    <Card title="Certificates" padded={false}>
      <SimpleTable
        label="Certificates"
        head={['Host', 'Valid until', 'SHA-256 fingerprint']}
        empty="This host is not in a cluster."
        rows={members.map(({ id, name, certificate }) => ({
          key: id,
          cells: [
            name,
            certificate ? (
              <span key="end" className="num">
                {formatDateTime(certificate.validTo).slice(0, 10)}
              </span>
            ) : (
              'Unknown until the host responds'
            ),
            certificate && (
              <CopyText key="fingerprint" text={certificate.fingerprint256} label={`fingerprint of ${name}`} />
            ),
          ],
        }))}
      />
    </Card>
  )
}
