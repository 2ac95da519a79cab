import { Cloud, Link } from 'lucide-react'
import { useState } from 'react'
import { useDenied } from '../../../api/can.ts'
import { Button } from '../../../ui/Button.tsx'
import { CloudImages } from './CloudImages.tsx'
import { ImportDialog } from './ImportDialog.tsx'

/** Buttons that import an image from a URL or from the list of cloud images. */
export function ImportButtons() {
  const [open, setOpen] = useState<'url' | 'cloud' | null>(null)
  const denied = useDenied('volumes:write')
  const close = () => setOpen(null)
  return (
    <>
      <Button icon={<Cloud />} disabledReason={denied} onClick={() => setOpen('cloud')}>
        Cloud images
      </Button>
      <Button icon={<Link />} disabledReason={denied} onClick={() => setOpen('url')}>
        Import from URL
      </Button>
      {open === 'cloud' && <CloudImages onClose={close} />}
      {open === 'url' && <ImportDialog onClose={close} />}
    </>
  )
}
