import { useEffect, useState } from 'react'
import { createPortal, flushSync } from 'react-dom'
import type { VmwareAssessment } from '../../../../../mgmt/api-types.ts'
import type { AssessedVm } from '../../../../../mgmt/src/vmware/assessment/assessment.schema.ts'
import { byName } from '../../../util/sort.ts'
import { formatBytes, formatMiB } from '../../../util/units.ts'
import { VM_STATUS } from '../statuses.ts'
import { Summary } from './Summary.tsx'

function useIsPrinting(): boolean {
  const [isPrinting, setPrinting] = useState(false)
  useEffect(() => {
    const listening = new AbortController()
    // The browser lays out the pages as soon as the listener returns.
    window.addEventListener('beforeprint', () => flushSync(() => setPrinting(true)), listening)
    window.addEventListener('afterprint', () => setPrinting(false), listening)
    return () => listening.abort()
  }, [])
  return isPrinting
}

type Props = { name: string; summary: VmwareAssessment; vms: readonly AssessedVm[] }

/** Replaces the page on paper. The table on the screen has only the rows that are visible. */
export function PrintedAssessment({ name, summary, vms }: Props) {
  if (!useIsPrinting()) return null
  return createPortal(
    <article className="printed [&_section]:break-inside-avoid">
      <h1 className="mb-2 text-xl font-semibold">Assessment of {name}</h1>
      <Summary summary={summary} />
      <table className="mt-6 w-full text-left text-xs">
        <thead>
          <tr className="*:pr-3">
            {['VM', 'Status', 'CPUs', 'Memory', 'Data', 'Findings'].map(header => (
              <th key={header}>{header}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {vms.toSorted(byName).map(vm => (
            <tr key={vm.ref} className="break-inside-avoid border-t align-top whitespace-nowrap *:py-1 *:pr-3">
              <td className="min-w-32 whitespace-normal wrap-anywhere">{vm.name}</td>
              <td>{VM_STATUS[vm.status].label}</td>
              <td>{vm.cpus}</td>
              <td>{formatMiB(vm.memoryMiB)}</td>
              <td>{formatBytes(vm.usedBytes)}</td>
              <td className="whitespace-normal">{vm.findings.map(({ message }) => message).join(' ')}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </article>,
    document.body,
  )
}
