import { Download } from 'lucide-react'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { saveFile } from '../../util/save-file.ts'

export function ExportButton({ name, load }: { name: string; load: () => Promise<Blob> }) {
  const download = useAction({
    title: 'Export the usage',
    run: load,
    onSuccess: csv => saveFile(csv, `usage-${name}.csv`),
  })
  return (
    <Button icon={<Download />} busy={download.isPending} onClick={() => download.mutate()}>
      Export CSV
    </Button>
  )
}
