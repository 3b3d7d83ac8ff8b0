/**
 * Chooses the node implementation for each fuzzer episode.
 *
 * Even episodes run the production writer. Odd ones run the core alone on the fuzzer's own disk, which also
 * covers synchronous writes.
 */
import { FuzzNode, type NodeFactory } from '../../raft/fuzz/node.ts'
import { CommandBook } from './command-book.ts'
import { ProductionNode } from './production-node.ts'

export function productionNodes(episode: number): NodeFactory {
  if (episode % 2 === 1) return (id, world, config, random) => new FuzzNode(id, world, config, random)
  const book = new CommandBook()
  return (id, world, config, random) => new ProductionNode(id, world, config, random, book)
}
