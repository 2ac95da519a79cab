import { BookOpen, Download } from 'lucide-react'
import { quote } from '../../../../../automation/commands/snippets.ts'
import { TextLink } from '../../../components/Link.tsx'
import { buttonClass } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { CodeBlock } from '../../../ui/CodeBlock.tsx'
import { paths } from '../../../util/paths.ts'
import { ApiReference } from './ApiReference.tsx'

const toolsAt = ({ origin, host }: Location) => [
  {
    title: 'Command line',
    page: 'command-line',
    file: 'lqx.tgz',
    text: 'lqx is on every host. On a workstation, it needs Node.js 26 or later.',
    code: `npm install -g ./lqx.tgz\nlqx login ${quote(host)}`,
  },
  {
    title: 'Terraform and OpenTofu',
    page: 'terraform',
    reference: '/terraform/reference.html',
    text: 'This host serves the provider. Add its mirror to ~/.terraformrc or ~/.tofurc, and trust its certificate.',
    code: `provider_installation {
  network_mirror {
    url     = "${origin}/terraform/mirror/"
    include = ["limiquantix.internal/*/*"]
  }
  direct { exclude = ["limiquantix.internal/*/*"] }
}`,
  },
  {
    title: 'Ansible',
    page: 'ansible',
    file: 'limiquantix-core.tar.gz',
    text: 'The collection has modules, a dynamic inventory and example playbooks.',
    code: 'ansible-galaxy collection install ./limiquantix-core.tar.gz',
  },
]

export function AutomationTab() {
  return (
    <div className="flex max-w-4xl flex-col gap-4 p-5">
      {toolsAt(location).map(({ title, page, file, reference, text, code }) => (
        <Card
          key={page}
          title={title}
          actions={
            reference ? (
              <a href={reference} target="_blank" rel="noreferrer" className={buttonClass('default', 'sm')}>
                <BookOpen aria-hidden />
                Provider reference
              </a>
            ) : (
              <a href={`/downloads/${file}`} download className={buttonClass('default', 'sm')}>
                <Download aria-hidden />
                Download {file}
              </a>
            )
          }
        >
          <p className="mb-3 text-pretty text-ink-2">{text}</p>
          <CodeBlock label={`setup for ${title}`} text={code} />
          <p className="mt-3">
            <TextLink href={paths.help(page)}>Manual: {title}</TextLink>
          </p>
        </Card>
      ))}
      <ApiReference />
    </div>
  )
}
