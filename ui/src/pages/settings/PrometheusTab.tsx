import { Download } from 'lucide-react'
import { TextLink } from '../../components/Link.tsx'
import { Card } from '../../ui/Card.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { paths } from '../../util/paths.ts'

const FILES = [
  { label: 'Alerting rules for Prometheus', path: 'rules', name: 'limiquantix-rules.yml' },
  { label: 'Grafana dashboard: cluster', path: 'dashboards/cluster', name: 'limiquantix-cluster.json' },
  { label: 'Grafana dashboard: hosts', path: 'dashboards/hosts', name: 'limiquantix-hosts.json' },
  { label: 'Grafana dashboard: virtual machines', path: 'dashboards/vms', name: 'limiquantix-vms.json' },
  { label: 'Zabbix template', path: 'zabbix-template', name: 'limiquantix-zabbix.yaml' },
]

const configuration = (origin: string) => `rule_files: [limiquantix-rules.yml]
scrape_configs:
  - job_name: limiquantix
    scheme: https
    authorization: &token
      type: Bearer
      credentials_file: /etc/prometheus/limiquantix.token
    tls_config: &tls
      ca_file: /etc/prometheus/limiquantix.pem
    http_sd_configs:
      - url: ${origin}/api/v1/metrics/targets
        authorization: *token
        tls_config: *tls
`

export function PrometheusTab() {
  const text = configuration(location.origin)
  return (
    <div className="flex max-w-3xl flex-col gap-4 p-5">
      <Card
        title="Scrape configuration"
        actions={<CopyText evident text={text} shown="prometheus.yml" label="prometheus.yml" />}
      >
        <p className="text-pretty text-ink-2">
          With this configuration, Prometheus discovers all hosts. It needs an API token with the viewer role, and the
          certificate of your CA or of each host.
        </p>
        <pre className="my-3 rounded-sm bg-sunken p-3 font-mono text-xs whitespace-pre-wrap wrap-anywhere">{text}</pre>
        <p>
          <TextLink href={paths.help('prometheus')}>Setup and list of metrics</TextLink>
        </p>
      </Card>
      <Card title="Rules and dashboards">
        <ul className="flex flex-col gap-2">
          {FILES.map(({ label, path, name }) => (
            <li key={path}>
              <a
                href={`/api/v1/metrics/${path}`}
                download={name}
                className="inline-flex items-center gap-2 hover:underline"
              >
                <Download aria-hidden className="size-4 text-ink-3" />
                {label}
              </a>
            </li>
          ))}
        </ul>
      </Card>
    </div>
  )
}
