import { Disc3, HardDrive, SquareDashed } from 'lucide-react'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import type { BootSource } from './draft.ts'
import type { VmCreateForm } from './useVmCreate.ts'

const RECENT = 3

/** What a VM can boot from: the catalogue of cloud images, the newest images here, and the kinds of media. */
export function BootTiles({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, images = [], catalogue = [], cloudImage, image } = form
  const recent = images.toSorted((a, b) => b.createdAt.localeCompare(a.createdAt)).slice(0, RECENT)
  const choose = (value: string) => {
    const chosen = recent.find(({ id }) => id === value)
    dispatch(
      chosen ? { type: 'image', image: { id: chosen.id, ...chosen.state } } : { type: 'cloudImage', name: value },
    )
  }
  return (
    <>
      <RadioCards
        label={
          <>
            Cloud images <span className="font-normal text-ink-3">· ready to run, and downloaded on first use</span>
          </>
        }
        columns={3}
        cards={catalogue.map(({ name, title }) => ({ value: name, label: title }))}
        value={cloudImage?.name ?? null}
        onChange={choose}
      />
      {recent.length > 0 && (
        <RadioCards
          label="Recent images"
          columns={3}
          cards={recent.map(({ id, name, state }) => ({
            value: id,
            label: (
              <span className="truncate" title={name}>
                {name}
              </span>
            ),
            icon: state.kind === 'iso' ? <Disc3 className="shrink-0" /> : <HardDrive className="shrink-0" />,
          }))}
          value={image?.id ?? null}
          onChange={choose}
        />
      )}
      <RadioCards<BootSource>
        label="Your own media"
        columns={3}
        value={cloudImage ? null : draft.source}
        onChange={source => dispatch({ type: 'set', values: { source, cloudImage: null } })}
        cards={[
          {
            value: 'iso',
            label: 'ISO',
            icon: <Disc3 />,
            description: 'Install an operating system from a CD/DVD image.',
          },
          {
            value: 'image',
            label: 'Disk image',
            icon: <HardDrive />,
            description: 'Copy a ready-to-run disk image.',
          },
          {
            value: 'blank',
            label: 'No media',
            icon: <SquareDashed />,
            description: 'An empty disk; boot from the network.',
          },
        ]}
      />
    </>
  )
}
