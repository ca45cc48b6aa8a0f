package dev.pando.archive;

import java.io.IOException;

/** Thrown if an object that the archive lists is corrupt or missing. Other objects may still hold its entries. */
final class BadPieceException extends IOException {
    private static final long serialVersionUID = 1;

    final transient Piece piece;

    private BadPieceException(Piece piece, String problem) {
        super("the object " + piece.name() + " is " + problem);
        this.piece = piece;
    }

    static BadPieceException corrupt(Piece piece, String how) {
        return new BadPieceException(piece, "corrupt (" + how + ")");
    }

    static BadPieceException missing(Piece piece) {
        return new BadPieceException(piece, "missing");
    }
}
