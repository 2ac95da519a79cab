import { BriefcaseBusiness } from 'lucide-react'
import { useState } from 'react'
import { useProjects } from '../../api/access-queries.ts'
import { useDenied } from '../../api/can.ts'
import { Button } from '../../ui/Button.tsx'
import { type Transfer, TransferDialog } from './TransferDialog.tsx'

/** Only shown when there is another project. */
export function TransferButton(transfer: Transfer) {
  const [isOpen, setOpen] = useState(false)
  const denied = useDenied('settings:write')
  if (useProjects().length < 2) return null
  return (
    <>
      <Button icon={<BriefcaseBusiness />} disabledReason={denied} onClick={() => setOpen(true)}>
        Transfer to project
      </Button>
      {isOpen && <TransferDialog {...transfer} onClose={() => setOpen(false)} />}
    </>
  )
}
