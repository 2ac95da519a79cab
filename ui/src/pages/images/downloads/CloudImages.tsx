import { useQuery } from '@tanstack/react-query'
import { Download } from 'lucide-react'
import type { CloudImage } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { freeName, takenNames } from '../../names.ts'
import { imageApi } from '../image-api.ts'

/** Common cloud images, each downloaded with one click. */
export function CloudImages({ onClose }: { onClose: () => void }) {
  const query = useQuery(queries.cloudImages())
  const images = useQuery(queries.images()).data ?? []
  const uploads = useQuery(queries.uploads()).data ?? []
  const taken = takenNames([...images, ...uploads])
  const start = useAction({
    title: ({ title }: CloudImage) => `Import ${title}`,
    run: ({ name, url, checksumUrl }: CloudImage) =>
      imageApi.import({ name: freeName(name, taken), url, checksumUrl }, crypto.randomUUID()),
    done: (_, { title }) => `Downloading ${title}`,
    refresh: [['uploads'], ['tasks']],
  })
  const isComing = ({ name }: CloudImage) => uploads.some(upload => upload.name === name)
  return (
    <Modal
      open
      onClose={onClose}
      title="Cloud images"
      description="Ready-to-run systems, downloaded from their publishers and verified by checksum."
      footer={<Button onClick={onClose}>Close</Button>}
    >
      <QueryState query={query} what="the list of cloud images">
        {items => (
          <ul className="-my-2">
            {items.map(image => (
              <li key={image.name} className="flex items-center justify-between gap-3 border-b py-2 last:border-b-0">
                <span className="min-w-0">
                  <span className="block font-medium">{image.title}</span>
                  <span className="block truncate text-xs text-ink-3">{new URL(image.url).host}</span>
                </span>
                <Button
                  size="sm"
                  icon={<Download />}
                  aria-label={`Import ${image.title}`}
                  busy={start.isPending && start.variables === image}
                  disabledReason={isComing(image) ? 'It is being downloaded' : null}
                  onClick={() => start.mutate(image)}
                >
                  Import
                </Button>
              </li>
            ))}
          </ul>
        )}
      </QueryState>
    </Modal>
  )
}
