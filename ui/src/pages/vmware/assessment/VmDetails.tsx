import { Download } from 'lucide-react'
import type { AssessedVm } from '../../../../../mgmt/src/vmware/assessment/assessment.schema.ts'
import { apiUrl } from '../../../api/client.ts'
import { TextLink } from '../../../components/Link.tsx'
import { buttonClass } from '../../../ui/Button.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { SidePanel } from '../../../ui/SidePanel.tsx'
import { paths } from '../../../util/paths.ts'

export const Sentences = ({ lines }: { lines: readonly string[] }) => (
  <ul className="flex list-disc flex-col gap-1 pl-4 text-ink-2 wrap-anywhere">
    {lines.map(line => (
      <li key={line}>{line}</li>
    ))}
  </ul>
)

const WindowsScript = () => (
  <Notice tone="info" title="Prepare Windows with a script (preview)">
    Run it in the guest before the copy. It enables the SATA driver, and restores static addresses and data disks at the
    first start here. It needs Windows 8.1, Server 2012 R2 or later.
    <span className="mt-2 block">
      <a href={apiUrl('/vmware-windows-script')} download className={buttonClass()}>
        <Download />
        Download script
      </a>
    </span>
  </Notice>
)

export function VmDetails({ vm, onClose }: { vm: AssessedVm; onClose: () => void }) {
  const sections = Object.entries({ 'To do': vm.actions, Changes: vm.changed, Unchanged: vm.kept })
  return (
    <SidePanel open size="lg" title={vm.name} description={vm.guestName} onClose={onClose}>
      <div className="flex flex-col gap-4">
        {vm.vmId && (
          <p>
            Its copy here is <TextLink href={paths.vm(vm.vmId)}>{vm.newName}</TextLink>.
          </p>
        )}
        {vm.findings.map(({ code, title, isBlocker, message }) => (
          <Notice key={code} tone={isBlocker ? 'bad' : 'warn'} title={title}>
            {message}
          </Notice>
        ))}
        {vm.guestType === 'windows' && <WindowsScript />}
        {sections
          .filter(([, lines]) => lines.length > 0)
          .map(([title, lines]) => (
            <section key={title}>
              <h3 className="mb-1 font-medium">{title}</h3>
              <Sentences lines={lines} />
            </section>
          ))}
      </div>
    </SidePanel>
  )
}
