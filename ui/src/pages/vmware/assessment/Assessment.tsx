import { Download, Printer, SlidersHorizontal } from 'lucide-react'
import { useState } from 'react'
import type { VmwareAssessment } from '../../../../../mgmt/api-types.ts'
import type { AssessedVm } from '../../../../../mgmt/src/vmware/assessment/assessment.schema.ts'
import type { Assumptions } from '../../../../../mgmt/src/vmware/assessment/assumptions.rules.ts'
import { assessmentCsv } from '../../../../../mgmt/src/vmware/assessment/csv.rules.ts'
import { Button } from '../../../ui/Button.tsx'
import { saveFile } from '../../../util/save-file.ts'
import { AssumptionsDialog } from './AssumptionsDialog.tsx'
import { PrintedAssessment } from './PrintedAssessment.tsx'
import { Summary } from './Summary.tsx'

type Props = {
  name: string
  summary: VmwareAssessment
  /** Undefined while they are loading. */
  vms: readonly AssessedVm[] | undefined
  assumptions: Assumptions
  onAssume: (next: Assumptions) => void
}

/** The assessment of a source or of an RVTools export. */
export function Assessment({ name, summary, vms, assumptions, onAssume }: Props) {
  const [isPlanning, setPlanning] = useState(false)
  const reason = vms ? null : 'The list of VMs has not been loaded yet'
  const download = () => {
    const text = assessmentCsv(vms ?? [], summary.copy.mibPerSecond)
    saveFile(new Blob([text], { type: 'text/csv' }), `${name}-assessment.csv`)
  }
  return (
    <div className="p-5">
      <Summary summary={summary}>
        <Button icon={<SlidersHorizontal />} onClick={() => setPlanning(true)}>
          Plan hardware
        </Button>
        <Button icon={<Download />} disabledReason={reason} onClick={download}>
          Download CSV
        </Button>
        <Button icon={<Printer />} disabledReason={reason} onClick={() => window.print()}>
          Print
        </Button>
      </Summary>
      {vms && <PrintedAssessment name={name} summary={summary} vms={vms} />}
      {isPlanning && <AssumptionsDialog current={assumptions} onSave={onAssume} onClose={() => setPlanning(false)} />}
    </div>
  )
}
